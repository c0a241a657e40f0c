# Only masquerading changes ports. Endpoints with another port than the Service get nothing, and the status says so.
service web/http 10.96.0.10:80/tcp forwarding route
endpoint web/http 10.1.0.5:8080
pass
expect refused 10.96.0.10:80/tcp; state 10.96.0.10:80/tcp refusing; log backends with port 8080 get no connections to port 80/tcp
endpoint web/http 10.1.0.6:80
pass
expect rs 10.1.0.6:80 weight 1; rs 10.1.0.5:8080 none; problem backends with port 8080 get no connections to port 80/tcp
remove endpoint web/http 10.1.0.5:8080
pass
expect problem none
service web/http 10.96.0.10:80/tcp forwarding masquerade
endpoint web/http 10.1.0.5:8080
pass
expect rs 10.1.0.5:8080 weight 1; problem none
