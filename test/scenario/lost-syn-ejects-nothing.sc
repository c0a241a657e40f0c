# The answer to the repeated SYN acquits the backend, although a policy drops only its probes. So does an answer just before.
option second-try on
service web/http 10.96.0.10:80/tcp
endpoint web/http 10.1.0.5:8080
endpoint web/http 10.1.0.6:8080
pass
probes lost 10.1.0.5:8080
report 10.96.0.10:80/tcp 10.1.0.5:8080
run 10ms
report 10.96.0.10:80/tcp 10.1.0.5:8080 served
run 200ms
report 10.96.0.10:80/tcp 10.1.0.5:8080
run 5s
expect ops none; probes 0
# A full queue drops some SYNs and answers others.
report 10.96.0.10:80/tcp 10.1.0.5:8080
run 700ms
report 10.96.0.10:80/tcp 10.1.0.5:8080 served from 10.1.9.1
run 5s
expect ops none; problem none
# A policy rejects the node at this backend alone, which serves a pod in time.
probes refused 10.1.0.5:8080
report 10.96.0.10:80/tcp 10.1.0.5:8080 unreachable from node
run 700ms
expect ops none
report 10.96.0.10:80/tcp 10.1.0.5:8080 served from 10.1.9.1
run 5s
expect ops none
