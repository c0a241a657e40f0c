# The pod has accepted a probe. Then a policy begins to reset this node's connections.
option second-try on
service web/http 10.96.0.10:80/tcp
endpoint web/http 10.1.0.5:8080 on n2
endpoint web/http 10.1.0.6:8080 on n3
pass
report 10.96.0.10:80/tcp 10.1.0.6:8080 from 10.1.9.1
run 10s
probes refused all
# After a crash, this client would have been reset too. It has only lost a SYN.
report 10.96.0.10:80/tcp 10.1.0.6:8080 from 10.1.9.2
run 5s
expect ops none
probes accepted all
