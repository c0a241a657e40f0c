# It is drained, and then fails its check. Clients that have left hold the wait no longer than its connections do.
option drain-sessions default
option source manifests
service web/http 10.96.0.10:80/tcp affinity 600s health-check tcp
endpoint web/http 10.1.0.5:8080
endpoint web/http 10.1.0.6:8080
pass
connect c1 10.96.0.10:80/tcp to 10.1.0.5:8080 from alice
operator drain 10.1.0.5:8080
run 1s
check 10.1.0.5:8080 of web fails
run 1m
connect c2 10.96.0.10:80/tcp to 10.1.0.6:8080 from alice
expect conn c1 open; hook 10.1.0.5:8080 waits
reset c1
run 12s
expect hook 10.1.0.5:8080 drained; shedding off
check 10.1.0.5:8080 of web passes
operator undrain 10.1.0.5:8080
pass
