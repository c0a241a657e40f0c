# A policy blocks the probes, and is tightened against clients with more connections than a sample has. Another client is idle.
no-fault it lasts long
option second-try on
option keep-idle on
service web/http 10.96.0.10:80/tcp silence-limit 10s
endpoint web/http 10.1.0.5:8080 on n2
pass
pool old 300 10.96.0.10:80/tcp lost
connect live 10.96.0.10:80/tcp
pool young 300 10.96.0.10:80/tcp lost
endpoint web/http 10.1.0.6:8080 on n3
run 5s
probes lost all
report 10.96.0.10:80/tcp 10.1.0.5:8080 data
run 2s
# Even if their new connections fail too, the live one has its turn in time.
report 10.96.0.10:80/tcp 10.1.0.5:8080
run 20s
expect cut none; conn live open
probes accepted all
