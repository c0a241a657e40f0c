# A new policy rejects one client at one backend, and the probes. Its refusals come at once, but must not end the trial.
option second-try on
service web/http 10.96.0.10:80/tcp
endpoint web/http 10.1.0.5:8080
endpoint web/http 10.1.0.6:8080
pass
report 10.96.0.10:80/tcp 10.1.0.5:8080 from 10.1.9.2
run 1s
expect probes 1
probes refused 10.1.0.5:8080
report 10.96.0.10:80/tcp 10.1.0.5:8080 reset
run 15100ms
expect ops rs-zero 10.1.0.5:8080, rs-raise 10.1.0.5:8080
report 10.96.0.10:80/tcp 10.1.0.5:8080 reset
run 500ms
expect ops none
report 10.96.0.10:80/tcp 10.1.0.5:8080 served from 10.1.9.1
run 1s
report 10.96.0.10:80/tcp 10.1.0.5:8080 reset
run 5s
expect ops none; problem none
