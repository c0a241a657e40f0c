# A backend that refuses, is silent or cannot be reached gets weight 0. It is raised in place when it accepts a probe.
option second-try on
service web/http 10.96.0.10:80/tcp
endpoint web/http 10.1.0.5:8080
endpoint web/http 10.1.0.6:8080
run 1m
expect probes 0; element second-try { 10.96.0.10 . tcp . 80 }
connect held 10.96.0.10:80/tcp to 10.1.0.5:8080
# A report alone proves nothing, and costs one probe.
report 10.96.0.10:80/tcp 10.1.0.5:8080 reset
run 1m
expect probes 1; ops none
probes refused 10.1.0.5:8080
report 10.96.0.10:80/tcp 10.1.0.5:8080 reset
run 5ms
expect ops rs-zero 10.1.0.5:8080; reason 10.96.0.10:80/tcp BackendEjected; problem refuses; drain none; element second-try { 10.96.0.10 . tcp . 80 }
connect next 10.96.0.10:80/tcp to 10.1.0.6:8080
run 10s
expect probes 10; ops none
probes accepted 10.1.0.5:8080
run 1s
expect ops rs-raise 10.1.0.5:8080; problem none; outcome none
run 2m
probes lost 10.1.0.5:8080
report 10.96.0.10:80/tcp 10.1.0.5:8080
run 799ms
expect ops none
run 1ms
expect ops rs-zero 10.1.0.5:8080; problem answer
probes accepted 10.1.0.5:8080
run 2m
expect ops rs-raise 10.1.0.5:8080
probes unreachable 10.1.0.5:8080
report 10.96.0.10:80/tcp 10.1.0.5:8080 unreachable
run 5ms
expect ops rs-zero 10.1.0.5:8080; problem reached
probes accepted 10.1.0.5:8080
run 1s
expect ops rs-raise 10.1.0.5:8080; conn held open
run 2m
expect probes 0
