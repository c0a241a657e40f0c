# The key stays served for them, also after a restart with a new filter. Other clients are refused, and the views say so.
option drain-sessions keep
option source manifests
service web/http 10.96.0.10:80/tcp affinity 600s
endpoint web/http 10.1.0.5:8080
pass
connect c1 10.96.0.10:80/tcp to 10.1.0.5:8080 from alice
reset c1
operator drain 10.1.0.5:8080 force
run 1s
expect ops rs-zero 10.1.0.5:8080; refused 10.96.0.10:80/tcp; state 10.96.0.10:80/tcp refusing; problem except those of clients with affinity; way 10.96.0.10:80/tcp refused
foreign flush-filter
restart
run 1s
expect served 10.96.0.10:80/tcp
connect c2 10.96.0.10:80/tcp to 10.1.0.5:8080 from alice
reset c2
run 602s
expect ops unserve 10.96.0.10:80/tcp; hook 10.1.0.5:8080 drained
operator undrain 10.1.0.5:8080
