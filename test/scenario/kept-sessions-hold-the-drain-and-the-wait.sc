# A client with affinity stays, and new ones go elsewhere. It may connect at any time, so the backend is not even quiet.
option drain-sessions keep
option source manifests
service web/http 10.96.0.10:80/tcp affinity 600s
endpoint web/http 10.1.0.5:8080
endpoint web/http 10.1.0.6:8080
pass
connect c1 10.96.0.10:80/tcp to 10.1.0.5:8080 from alice
close c1
operator drain 10.1.0.5:8080
pass
expect ops rs-zero 10.1.0.5:8080; hook 10.1.0.5:8080 waits; log backend gets no new clients
expect history web 2 gets no new clients
connect c2 10.96.0.10:80/tcp to 10.1.0.6:8080 from bob
run 5m
expect rs 10.1.0.5:8080 weight 0 active 0 inactive 0; drain 10.1.0.5:8080 keep; backend 10.1.0.5:8080 draining; hook 10.1.0.5:8080 waits; row 10.1.0.5:8080 1 client has affinity
connect c3 10.96.0.10:80/tcp to 10.1.0.5:8080 from alice
run 3s
expect row 10.1.0.5:8080 1 client has affinity, and 1 connection is open; log 0 times although its weight is 0
reset c3
restart
run 590s
expect ops none; backend 10.1.0.5:8080 draining; hook 10.1.0.5:8080 waits
run 10s
expect drain 10.1.0.5:8080 drained; backend 10.1.0.5:8080 drained; hook 10.1.0.5:8080 drained
connect c4 10.96.0.10:80/tcp to 10.1.0.6:8080 from alice
operator undrain 10.1.0.5:8080
