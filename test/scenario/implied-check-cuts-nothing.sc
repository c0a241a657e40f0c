# A server that fails the implied check gets no new clients. No limit cuts its connections, because nobody asked for the check.
no-fault the results of checks are not repeated after a death
option source manifests
option drain-limit 10s
service web 10.96.0.10:80/tcp failed-drain-limit 0s
endpoint web 10.1.0.5:80
endpoint web 10.1.0.6:80
pass
connect held 10.96.0.10:80/tcp to 10.1.0.5:80
mute 10.1.0.5:80
check 10.1.0.5:80 of web fails
run 10s
send held
run 3m
expect rs 10.1.0.5:80 weight 0; conn held open; cut none; first-line 1 of 2 backends fail
restart
run 1m
expect ops none; conn held open
mute 10.1.0.5:80 no
check 10.1.0.5:80 of web passes
pass
expect rs 10.1.0.5:80 weight 1; problem none
