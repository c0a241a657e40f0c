# A restart without the option ends their hold at once.
option drain-sessions keep
option source manifests
service web/http 10.96.0.10:80/tcp affinity 600s
endpoint web/http 10.1.0.5:8080
endpoint web/http 10.1.0.6:8080
pass
connect c1 10.96.0.10:80/tcp to 10.1.0.5:8080 from alice
close c1
operator drain 10.1.0.5:8080
run 3m
expect hook 10.1.0.5:8080 waits
option drain-sessions move
restart
run 1s
expect hook 10.1.0.5:8080 drained
connect c2 10.96.0.10:80/tcp to 10.1.0.6:8080 from alice
operator undrain 10.1.0.5:8080
