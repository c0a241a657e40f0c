# On a director, no server gets a client before it has passed a check. One that serves already does not leave at a restart.
no-fault the results of checks are not repeated after a death
option source manifests
service web 10.96.0.10:80/tcp health-check tcp health-check-first unset
endpoint web 10.1.0.5:80
endpoint web 10.1.0.6:80
run 1s
expect refused 10.96.0.10:80/tcp; note 10.1.0.5:80 unchecked
# The first to answer is a replica. That is not yet a failure of all servers.
check 10.1.0.5:80 of web fails
pass
expect ops none; refused 10.96.0.10:80/tcp
check 10.1.0.6:80 of web passes
pass
expect ops rs-add 10.1.0.6:80, serve 10.96.0.10:80/tcp
restart
run 1s
expect ops none
# All fail, and stay in service. A new server does not end that while it waits.
check 10.1.0.6:80 of web fails
run 1s
endpoint web 10.1.0.7:80
run 1s
expect ops none; rs 10.1.0.6:80 weight 1; note 10.1.0.7:80 unchecked
