# A script is missing at a boot. A server that cannot be checked serves only as the last resort.
no-fault the results of checks are not repeated after a death
option source manifests
service web 10.96.0.10:80/tcp health-check tcp health-check-first unset
endpoint web 10.1.0.5:80
endpoint web 10.1.0.6:80
service db 10.96.0.11:80/tcp health-check tcp health-check-first unset if-all-fail refuse
endpoint db 10.1.0.7:80
run 1s
check 10.1.0.5:80 of web cannot-run
check 10.1.0.6:80 of web cannot-run
check 10.1.0.7:80 of db cannot-run
run 1s
expect rs 10.1.0.5:80 weight 1; rs 10.1.0.6:80 weight 1; way default/web served; refused 10.96.0.11:80/tcp
check 10.1.0.5:80 of web passes
run 1s
expect rs 10.1.0.5:80 weight 1; rs 10.1.0.6:80 weight 0
