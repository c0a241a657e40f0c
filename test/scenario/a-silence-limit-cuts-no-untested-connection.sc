# A policy blocks the probes, and is tightened against clients with more connections than can be tested within the limit.
# Another client is idle.
no-fault it lasts long
option second-try on
option keep-idle on
service web/http 10.96.0.10:80/tcp silence-limit 10s
endpoint web/http 10.1.0.5:8080 on n2
pass
pool old 100 10.96.0.10:80/tcp lost
connect live 10.96.0.10:80/tcp
pool young 1500 10.96.0.10:80/tcp lost
endpoint web/http 10.1.0.6:8080 on n3
run 5s
probes lost all
report 10.96.0.10:80/tcp 10.1.0.5:8080 data
run 1m
expect ops rs-zero 10.1.0.5:8080, rs-raise 10.1.0.5:8080; conn live open
# Nor is one cut that cannot be tested.
deafen live
report 10.96.0.10:80/tcp 10.1.0.5:8080 data
run 100s
expect ops none; conn live open
