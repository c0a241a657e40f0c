# The process dies while the forwarding method changes. Whatever weights it leaves, the same backend serves afterwards.
no-fault the results of checks are not repeated after a death
service web/http 10.96.0.10:80/tcp health-check tcp
endpoint web/http 10.1.0.5:80
endpoint web/http 10.1.0.6:80
pass
check 10.1.0.5:80 of web fails
pass
service web/http 10.96.0.10:80/tcp health-check tcp forwarding route
die after op 1
run 1m
connect c1 10.96.0.10:80/tcp to 10.1.0.6:80
expect backend 10.1.0.6 served; journal failing 10.1.0.6:80 none; journal failing 10.1.0.5:80
# Nor is a weight that another program has set.
service db/sql 10.96.0.12:80/tcp health-check tcp
endpoint db/sql 10.1.0.7:80
endpoint db/sql 10.1.0.8:80
pass
restart
quietly rs-set 10.96.0.12:80/tcp 10.1.0.7:80 0
pass
expect rs 10.1.0.7:80 weight 1
# Without recorded verdicts, as after keepalived, the weight is all there is.
check 10.1.0.7:80 of db fails
pass
restart without-journal
pass
expect rs 10.1.0.7:80 weight 0; journal failing 10.1.0.7:80
