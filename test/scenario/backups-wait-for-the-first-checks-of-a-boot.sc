# Clients that return after a boot would keep their connections at the backup, although no server has failed.
no-fault the results of checks are not repeated after a death
option source manifests
service web 10.96.0.10:80/tcp health-check tcp health-check-first unset
endpoint web 10.1.0.5:80
endpoint web 10.1.0.6:80
endpoint web 10.1.0.9:80 slice sorry backup
run 1s
expect refused 10.96.0.10:80/tcp; rs 10.1.0.9:80 none
check 10.1.0.5:80 of web fails
pass
expect refused 10.96.0.10:80/tcp
check 10.1.0.6:80 of web passes
pass
expect ops rs-add 10.1.0.6:80, serve 10.96.0.10:80/tcp
# It serves once all have failed.
restart after-boot
run 1s
expect refused 10.96.0.10:80/tcp
check 10.1.0.5:80 of web fails
check 10.1.0.6:80 of web fails
pass
expect rs 10.1.0.9:80 weight 1
# A backup that serves does not wait for a new server, nor after a restart.
endpoint web 10.1.0.7:80
run 1s
expect ops none; note 10.1.0.7:80 unchecked
restart
run 1s
expect ops none
