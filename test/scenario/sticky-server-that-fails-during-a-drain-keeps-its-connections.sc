# The sysctl is for the whole machine, so the clients of drains move too, and no drain waits for it.
option drain-sessions default
option source manifests
foreign vs-add 192.0.2.9:25/tcp rr affinity 600s
service web/http 10.96.0.10:80/tcp affinity 600s health-check tcp
endpoint web/http 10.1.0.5:8080
endpoint web/http 10.1.0.6:8080
service mail 10.96.0.11:25/tcp affinity 600s health-check tcp
endpoint mail 10.1.0.8:25
endpoint mail 10.1.0.9:25
pass
connect c1 10.96.0.10:80/tcp to 10.1.0.5:8080 from alice
connect m1 10.96.0.11:25/tcp to 10.1.0.8:25 from bob
operator drain 10.1.0.8:25
run 1s
connect m2 10.96.0.11:25/tcp to 10.1.0.8:25 from bob
check 10.1.0.5:8080 of web fails
run 1m
expect conn c1 open; conn m1 open; shedding on
connect c2 10.96.0.10:80/tcp to 10.1.0.6:8080 from alice
operator undrain 10.1.0.8:25
operator drain 10.1.0.9:25
run 1s
expect rs 10.1.0.9:25 weight 0
check 10.1.0.5:8080 of web passes
run 1s
expect shedding off
operator undrain 10.1.0.9:25
pass
