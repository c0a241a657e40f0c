# If IPVS finds no route, the report has the Service's address in place of the backend's.
option second-try on
service web/http 10.96.0.10:80/tcp
endpoint web/http 10.1.0.5:8080
endpoint web/http 10.1.0.6:8080
pass
report 10.96.0.10:80/tcp 10.96.0.10:80 unreachable
run 1s
expect ops none; probes 0
probes lost 10.1.0.6:8080
probes no-route 10.1.0.5:8080
report 10.96.0.10:80/tcp 10.96.0.10:80 unreachable
run 1ms
expect ops rs-zero 10.1.0.5:8080; ejected 10.1.0.5:8080 unreachable
probes accepted all
