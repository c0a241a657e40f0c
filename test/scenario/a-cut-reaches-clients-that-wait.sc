# Clients that only wait hear of a limit at once, and so does the backend. Those of other backends get nothing.
option drain-limit 10s
option dead-drain-limit none
service web/http 10.96.0.10:80/tcp
endpoint web/http 10.1.0.5:8080
endpoint web/http 10.1.0.6:8080
pass
connect watch 10.96.0.10:80/tcp to 10.1.0.5:8080
straggler closed 10.96.0.10:80/tcp 10.1.0.5:8080
connect other 10.96.0.10:80/tcp to 10.1.0.6:8080
close closed
remove endpoint web/http 10.1.0.5:8080
run 9s
expect segments 0
run 1100ms
expect outcome 10.1.0.5:8080 limit; cut watch; notified watch client; log cut=1 notified=1
expect history web 4 1 client notified
run 1m
expect notified watch both; notified other nobody; segments 4
