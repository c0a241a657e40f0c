# An edit replaces all servers. The old one serves, and is checked, until a new one has passed, also over a restart.
no-fault the results of checks are not repeated after a death
option source manifests
service web 10.96.0.10:80/tcp health-check tcp health-check-first unset
endpoint web 10.1.0.5:80
pass
check 10.1.0.5:80 of web passes
run 1s
remove endpoint web 10.1.0.5:80
endpoint web 10.1.0.6:80
endpoint web 10.1.0.7:80
run 1s
expect ops none; problem none; checked 10.1.0.5:80 yes
restart
run 1s
expect ops none
check 10.1.0.6:80 of web fails
check 10.1.0.7:80 of web fails
run 1m
expect ops none; rs 10.1.0.5:80 weight 1; first-line 2 of 3 backends fail
restart
run 1s
expect ops none
check 10.1.0.7:80 of web passes
run 1s
expect rs 10.1.0.7:80 weight 1; rs 10.1.0.5:80 none; rs 10.1.0.6:80 none
# Removing the only server that passes replaces nothing, so it goes.
remove endpoint web 10.1.0.7:80
run 1s
expect rs 10.1.0.7:80 none; rs 10.1.0.6:80 weight 1
# If the old server fails too, if-all-fail decides among the new ones.
check 10.1.0.6:80 of web passes
run 1s
remove endpoint web 10.1.0.6:80
endpoint web 10.1.0.8:80
run 1s
check 10.1.0.8:80 of web fails
run 1s
expect ops none
check 10.1.0.6:80 of web fails
run 1s
expect rs 10.1.0.8:80 weight 1; rs 10.1.0.6:80 none
