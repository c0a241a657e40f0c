# If all refuse, none is ejected, and the probes end. Once one works, the next failure ejects the other.
option second-try on
service web/http 10.96.0.10:80/tcp
endpoint web/http 10.1.0.5:8080
endpoint web/http 10.1.0.6:8080
pass
probes refused all
report 10.96.0.10:80/tcp 10.1.0.5:8080 reset
report 10.96.0.10:80/tcp 10.1.0.6:8080 reset
run 5s
expect ops none
run 1m
expect probes 0
probes accepted 10.1.0.6:8080
report 10.96.0.10:80/tcp 10.1.0.6:8080 served from 10.1.9.1
report 10.96.0.10:80/tcp 10.1.0.5:8080 reset
run 5ms
expect ops rs-zero 10.1.0.5:8080
probes accepted all
