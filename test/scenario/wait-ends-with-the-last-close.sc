# Closed connections keep their real server, but nobody waits for them, unless the Service says so. A half-closed one is waited for.
no-fault it is about when a wait ends
service web/http 10.96.0.10:80/tcp
service db/sql 10.96.0.20:5432/tcp drain-until empty
endpoint web/http 10.1.0.5:8080
endpoint db/sql 10.1.1.5:5432
pass
connect old 10.96.0.10:80/tcp
connect last 10.96.0.10:80/tcp
connect query 10.96.0.20:5432/tcp
close old
untrack old # as when IPVS forgets it later than conntrack
endpoint web/http 10.1.0.6:8080
endpoint db/sql 10.1.1.6:5432
pass
operator drain 10.1.0.5
remove endpoint db/sql 10.1.1.5:5432
run 2s
expect backend 10.1.0.5 draining; hook 10.1.1.5 quiet
fin last
untrack last
close query
run 10s
expect backend 10.1.0.5 draining; hook 10.1.0.5 quiet
close last
run 4s
expect backend 10.1.0.5 draining # without conntrack, only silence shows that all data has arrived
run 3s
expect backend 10.1.0.5 drained; hook 10.1.0.5 drained; hook 10.1.1.5 quiet
remove endpoint web/http 10.1.0.5:8080
run 1m
expect rs 10.1.0.5:8080 weight 0 inactive 2; hook 10.1.0.5 drained; hook 10.1.1.5 quiet
run 65s
expect outcome 10.1.0.5:8080 empty; hook 10.1.1.5 drained
