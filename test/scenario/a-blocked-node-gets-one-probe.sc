# A policy drops the node's own connection, and so the probes. More of them would prove nothing, nor would the pod on this node.
option second-try on
service web/http 10.96.0.10:80/tcp
endpoint web/http 10.1.0.5:8080 on n2
endpoint web/http 10.1.0.6:8080 here
pass
probes lost 10.1.0.5
report 10.96.0.10:80/tcp 10.1.0.5:8080 from node
run 1m
expect probes 1; ops none
probes accepted all
