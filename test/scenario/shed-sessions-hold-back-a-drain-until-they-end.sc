# The sysctl cannot be set back, so weight 0 would move the drain's clients.
option drain-sessions keep # in a cluster
service web/http 10.96.0.10:80/tcp affinity 600s health-check tcp
endpoint web/http 10.1.0.5:8080
endpoint web/http 10.1.0.6:8080
service mail 10.96.0.11:25/tcp affinity 600s health-check tcp
endpoint mail 10.1.0.8:25
endpoint mail 10.1.0.9:25
pass
connect c1 10.96.0.10:80/tcp to 10.1.0.5:8080 from alice
connect m1 10.96.0.11:25/tcp to 10.1.0.8:25 from bob
check 10.1.0.5:8080 of web fails
run 1s
sysctl stuck
operator drain 10.1.0.8:25
run 2s
expect rs 10.1.0.8:25 weight 1; hook 10.1.0.8:25 waits
connect m2 10.96.0.11:25/tcp to 10.1.0.8:25 from bob
sysctl writable
run 5s
expect rs 10.1.0.8:25 weight 0; cut c1; shedding off
connect m3 10.96.0.11:25/tcp to 10.1.0.8:25 from bob
check 10.1.0.5:8080 of web passes
operator undrain 10.1.0.8:25
pass
