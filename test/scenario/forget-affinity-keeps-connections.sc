# The sessions are shed, also after a fail-over and a failed check, and no limit begins.
option pair vrrp
option connection-sync on
option source manifests
option drain-sessions keep
service web 203.0.113.10:80/tcp affinity 600s health-check tcp
endpoint web 10.1.0.5:80
endpoint web 10.1.0.6:80
pass
synced c1 203.0.113.10:80/tcp 10.1.0.5:80
session alice 203.0.113.10:80/tcp 10.1.0.5:80
operator drain 10.1.0.5:80
run 2s
expect shedding off
operator forget 10.1.0.5:80 affinity
run 2s
expect shedding on; ops none
check 10.1.0.5:80 of web fails
foreign node-ip-add 203.0.113.10
run 1m
connect c2 203.0.113.10:80/tcp to 10.1.0.6:80 from alice
expect conn c1 open
check 10.1.0.5:80 of web passes
operator undrain 10.1.0.5:80
run 2s
expect shedding off; conn c1 open
