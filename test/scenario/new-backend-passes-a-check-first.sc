# With sluice/health-check-first, a new backend is added when it has passed a check, and never if it fails.
no-fault the results of checks are not repeated after a death
service web/http 10.96.0.10:80/tcp health-check tcp health-check-first true
endpoint web/http 10.1.0.5:8080 uid a
endpoint web/http 10.1.0.6:8080
pass
expect refused 10.96.0.10:80/tcp; reason 10.96.0.10:80/tcp NotCheckedYet; note 10.1.0.5:8080 unchecked
expect way default/web refused first
check 10.1.0.5:8080 of web passes
pass
expect ops rs-add 10.1.0.5:8080, serve 10.96.0.10:80/tcp; problem none
expect step default/web 10.1.0.6:8080 unchecked: is new, and waits for its first health check
check 10.1.0.6:8080 of web fails
pass
expect ops none; first-line 1 of 2 backends fail
check 10.1.0.6:8080 of web passes
pass
# One that returns is new, although it still drains. A change of the Service makes none new.
connect held 10.96.0.10:80/tcp to 10.1.0.5:8080
endpoint web/http 10.1.0.5:8080 uid a notready
pass
endpoint web/http 10.1.0.5:8080 uid a ready
service web/http 10.96.0.10:80/tcp affinity 10s
run 5s
expect ops vs-set 10.96.0.10:80/tcp; conn held open; note 10.1.0.5:8080 unchecked
check 10.1.0.5:8080 of web passes
pass
expect ops rs-raise 10.1.0.5:8080
reset held
run 15s
# So is another pod at the same address.
remove endpoint web/http 10.1.0.5:8080 uid a
endpoint web/http 10.1.0.5:8080 uid b
run 15s
expect rs 10.1.0.5:8080 weight 0; note 10.1.0.5:8080 unchecked
# It still waits after a restart, until the Service no longer asks for that.
restart
run 5s
expect ops none
service web/http 10.96.0.10:80/tcp health-check-first false
pass
expect ops rs-raise 10.1.0.5:8080
