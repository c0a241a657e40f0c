# After a boot, nobody serves while a first check is under way.
option source manifests
service web 10.96.0.10:80/tcp health-check tcp health-check-first unset
endpoint web 10.1.0.5:80
endpoint web 10.1.0.6:80
endpoint web 10.1.0.9:80 slice sorry backup
run 1s
check 10.1.0.5:80 of web cannot-run
run 1s
expect rs 10.1.0.5:80 none
