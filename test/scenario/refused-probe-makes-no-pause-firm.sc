# A policy rejects the probes. After a pause they are refused again, which says nothing about the backend.
option second-try on
service web/http 10.96.0.10:80/tcp affinity 600s
endpoint web/http 10.1.0.5:8080
endpoint web/http 10.1.0.6:8080
pass
probes lost all
report 10.96.0.10:80/tcp 10.1.0.5:8080
report 10.96.0.10:80/tcp 10.1.0.6:8080 served
run 1500ms
probes refused all
run 2s
expect ops none
report 10.96.0.10:80/tcp 10.1.0.5:8080 served
