# A Service with TCP and UDP, as for HTTP/3. Its TCP ports get the check, and a failure takes no UDP flow from the server.
no-fault the results of checks are not repeated after a death
option source manifests
service web/h2 10.96.0.10:443/tcp forwarding route
service web/h3 10.96.0.10:443/udp forwarding route
service web/log 10.96.0.10:514/udp forwarding route
endpoint web/h2 10.1.0.5:443
endpoint web/h2 10.1.0.6:443
endpoint web/h3 10.1.0.5:443
endpoint web/h3 10.1.0.6:443
endpoint web/log 10.1.0.5:514
pass
expect checked 10.1.0.5:443 yes; checked 10.1.0.5:514 no
check 10.1.0.5:443 of web fails
pass
expect rs 10.1.0.5:443 weight 1 on 10.96.0.10:443/udp; rs 10.1.0.6:443 weight 1 on 10.96.0.10:443/tcp
expect rs 10.1.0.5:443 weight 0 on 10.96.0.10:443/tcp
