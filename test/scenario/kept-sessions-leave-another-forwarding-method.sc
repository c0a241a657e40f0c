# The packet filter would treat their new connections as those of the new method.
option drain-sessions keep # in a cluster
service web/http 10.96.0.10:80/tcp affinity 600s
endpoint web/http 10.1.0.5:8080
endpoint web/http 10.1.0.6:8080
pass
connect c1 10.96.0.10:80/tcp to 10.1.0.5:8080 from alice
service web/http 10.96.0.10:80/tcp affinity 600s forwarding route
run 1s
expect cut c1; drain none
