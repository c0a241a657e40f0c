option connection-sync on
option source manifests
option drain-limit 10s
service web 203.0.113.10:80/tcp
endpoint web 10.1.0.5:80
endpoint web 10.1.0.6:80
pass
operator drain 10.1.0.5
run 2s
endpoint web 10.1.0.5:80 notready
run 3s
expect outcome 10.1.0.5:80 empty
restart
run 1m
expect outcome none; rs 10.1.0.5:80 weight 0
remove endpoint web 10.1.0.5:80
run 2s
expect outcome none; rs 10.1.0.5:80 none
