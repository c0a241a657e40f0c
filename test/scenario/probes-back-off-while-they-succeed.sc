# A blocked client causes a probe after 1, 2, 4 … seconds. Another client's failure is probed at once.
option second-try on
service web/http 10.96.0.10:80/tcp
endpoint web/http 10.1.0.5:8080
endpoint web/http 10.1.0.6:8080
pass
report 10.96.0.10:80/tcp 10.1.0.5:8080
run 900ms
expect probes 1
report 10.96.0.10:80/tcp 10.1.0.5:8080
run 200ms
expect probes 0
report 10.96.0.10:80/tcp 10.1.0.5:8080
run 1900ms
expect probes 1
report 10.96.0.10:80/tcp 10.1.0.5:8080
run 200ms
expect probes 0
report 10.96.0.10:80/tcp 10.1.0.5:8080
run 3900ms
expect probes 1
report 10.96.0.10:80/tcp 10.1.0.5:8080
run 100ms
expect probes 0
probes refused 10.1.0.5:8080
report 10.96.0.10:80/tcp 10.1.0.5:8080 reset from 10.1.9.1
run 5ms
expect ops rs-zero 10.1.0.5:8080
probes accepted all
