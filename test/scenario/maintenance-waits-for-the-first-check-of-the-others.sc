# One edit swaps the servers in maintenance. The one that serves goes on until the other has passed.
no-fault the results of checks are not repeated after a death
option source manifests
option connection-sync on
service web 10.96.0.10:80/tcp health-check tcp health-check-first unset
endpoint web 10.1.0.5:80
endpoint web 10.1.0.6:80 notready
pass
check 10.1.0.5:80 of web passes
run 5s
endpoint web 10.1.0.5:80 notready
endpoint web 10.1.0.6:80 ready
run 1s
expect ops none; rs 10.1.0.5:80 weight 1
check 10.1.0.6:80 of web passes
run 1s
expect rs 10.1.0.5:80 weight 0; rs 10.1.0.6:80 weight 1
