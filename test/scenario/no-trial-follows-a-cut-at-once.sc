# The clients that a silence limit has reset connect again. They must not meet the same backend.
no-fault it lasts long, and its deletion is like any other at a limit
option second-try on
option keep-idle on
service web/http 10.96.0.10:80/tcp silence-limit 10s
endpoint web/http 10.1.0.5:8080 on n2
endpoint web/http 10.1.0.6:8080 on n3
pass
connect pool 10.96.0.10:80/tcp to 10.1.0.5:8080
mute 10.1.0.5:8080
probes lost 10.1.0.5
report 10.96.0.10:80/tcp 10.1.0.5:8080 data
run 25s
expect ops rs-zero 10.1.0.5:8080, rs-del 10.1.0.5:8080; outcome 10.1.0.5:8080 dead cut 1; cut pool
run 5s
expect ops rs-add 10.1.0.5:8080
probes accepted all
