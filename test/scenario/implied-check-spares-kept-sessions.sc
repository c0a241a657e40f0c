# Sticky clients leave a server that fails the implied check, but its open connections stay. So do those of a drained one.
no-fault the results of checks are not repeated after a death
option source manifests
option drain-sessions keep
service web 10.96.0.10:80/tcp affinity 600s
endpoint web 10.1.0.5:80
endpoint web 10.1.0.6:80
pass
connect held 10.96.0.10:80/tcp to 10.1.0.5:80 from alice
check 10.1.0.5:80 of web fails
run 2m
expect shedding on; conn held open
operator drain 10.1.0.5:80
run 1m
expect conn held open; cut none
