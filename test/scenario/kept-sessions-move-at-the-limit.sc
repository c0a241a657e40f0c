# The limit deletes the backend, even if it has no connection.
option drain-sessions keep
option source manifests
service web/http 10.96.0.10:80/tcp affinity 600s
endpoint web/http 10.1.0.5:8080
endpoint web/http 10.1.0.6:8080
pass
connect c1 10.96.0.10:80/tcp to 10.1.0.5:8080 from alice
reset c1
operator drain 10.1.0.5:8080 limit 1m
run 59s
expect ops rs-zero 10.1.0.5:8080; backend 10.1.0.5:8080 draining
run 2s
expect ops rs-del 10.1.0.5:8080; outcome 10.1.0.5:8080 limit cut 0; hook 10.1.0.5:8080 drained
connect c2 10.96.0.10:80/tcp to 10.1.0.6:8080 from alice
operator undrain 10.1.0.5:8080
pass
expect ops rs-add 10.1.0.5:8080
connect c3 10.96.0.10:80/tcp to 10.1.0.6:8080 from alice
