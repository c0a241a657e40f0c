# That all its connections are closed proves nothing while a client can open another one.
option drain-sessions keep
option source manifests
service web/http 10.96.0.10:80/tcp affinity 600s drain-until ignore-time-wait
endpoint web/http 10.1.0.5:8080
endpoint web/http 10.1.0.6:8080
pass
connect c1 10.96.0.10:80/tcp to 10.1.0.5:8080 from alice
close c1
remove endpoint web/http 10.1.0.5:8080
run 1s
expect hook 10.1.0.5:8080 waits
run 30s
expect ops none; backend 10.1.0.5:8080 draining; hook 10.1.0.5:8080 waits
connect c2 10.96.0.10:80/tcp to 10.1.0.5:8080 from alice
reset c2
run 602s
expect ops rs-del 10.1.0.5:8080; outcome 10.1.0.5:8080 empty
