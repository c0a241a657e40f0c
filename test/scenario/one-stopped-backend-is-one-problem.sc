# A stopped backend fails its checks and its clients, on two ports and in two Services. People read one problem.
no-fault it counts problems
option second-try on
service web/http 10.96.0.10:80/tcp
service web/https 10.96.0.10:443/tcp
service api/http 10.96.0.11:80/tcp
endpoints web/http 10.1.0.5:8080 2
endpoint web/https 10.1.0.5:8443
endpoint web/https 10.1.0.6:8443
endpoint api/http 10.1.0.5:8080
endpoint api/http 10.1.0.7:8080
pass
probes refused 10.1.0.5
report 10.96.0.10:80/tcp 10.1.0.5:8080 reset
report 10.96.0.10:443/tcp 10.1.0.5:8443 reset
run 2s
check 10.1.0.5:8080 of web fails
check 10.1.0.5:8443 of web fails
run 1s
expect first-line fails its health checks; first-line this also affects default/api; state 10.96.0.10:80/tcp serving
# Another cause counts, once.
service lost/http 10.96.0.12:80/tcp
run 1s
expect first-line default/lost; first-line 1 other problem
remove service lost
# A Service without a working backend does not read as serving.
check 10.1.0.6:8080 of web fails
run 1s
expect state 10.96.0.10:80/tcp failing; state 10.96.0.11:80/tcp serving
expect first-line all backends of 10.96.0.10:80/tcp fail
check 10.1.0.5:8080 of web passes
check 10.1.0.5:8443 of web passes
check 10.1.0.6:8080 of web passes
probes accepted all
run 1m
expect problem none; state 10.96.0.10:80/tcp serving
