# Outside clients are no longer masqueraded, so the replies of a pod on another node would not reach them.
option drain-sessions keep
foreign node-ip-add 198.51.100.9
service web/http 10.96.0.10:80/tcp affinity 600s node-port 30080
endpoint web/http 10.1.0.5:8080 on n2
pass
connect c1 198.51.100.9:30080/tcp to 10.1.0.5:8080 from alice
endpoint web/http 10.1.0.6:8080 here
service web/http 10.96.0.10:80/tcp affinity 600s policy Local
run 1s
expect cut c1
connect c2 198.51.100.9:30080/tcp to 10.1.0.6:8080 from alice
