# Scripts wait for verdict=drained before they repair a backend that fails its health checks.
no-fault the results of checks are not repeated after a death
service web/http 10.96.0.10:80/tcp health-check tcp
endpoint web/http 10.1.0.5:8080
endpoint web/http 10.1.0.6:8080
pass
connect held 10.96.0.10:80/tcp to 10.1.0.5:8080
check 10.1.0.5:8080 of web fails
run 5s
expect log 0 times verdict=drained
reset held
run 1m
expect log 1 times drain verdict=drained vs=10.96.0.10:80/tcp rs=10.1.0.5:8080
