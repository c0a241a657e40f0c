option drain-sessions default
option source manifests
service web/ftp 10.96.0.10:21/tcp affinity 600s health-check tcp
endpoint web/ftp 10.1.0.5:21
endpoint web/ftp 10.1.0.6:21
pass
connect c1 10.96.0.10:21/tcp to 10.1.0.5:21 from alice
check 10.1.0.5:21 of web fails
run 1m
expect conn c1 open; shedding on
check 10.1.0.5:21 of web passes
pass
