# The kernel's counters still have the failures of an outage when a probe or a health check shows that it is over.
no-fault reports and the results of checks are not repeated after a death
option second-try on
service web/http 10.96.0.10:80/tcp health-check tcp
endpoint web/http 10.1.0.5:8080
service shop/http 10.96.0.11:80/tcp
endpoint shop/http 10.1.0.6:8080
endpoint shop/http 10.1.0.7:8080
run 2s
mute 10.1.0.5:8080
check 10.1.0.5:8080 of web fails
connect a 10.96.0.10:80/tcp
run 65s
expect first-line recent connections failed
mute 10.1.0.5:8080 no
check 10.1.0.5:8080 of web passes
pass
expect first-line no problem is known
# These failures are first read after the backend's return.
mute 10.1.0.6:8080
connect b 10.96.0.11:80/tcp to 10.1.0.6:8080
probes accepted all
probes refused 10.1.0.6:8080
report 10.96.0.11:80/tcp 10.1.0.6:8080 reset
run 1s
expect ops rs-zero 10.1.0.6:8080
probes accepted all
run 65s
expect first-line no problem is known
# Later ones count.
connect d 10.96.0.11:80/tcp to 10.1.0.7:8080
connect c 10.96.0.11:80/tcp to 10.1.0.6:8080
run 60s
expect first-line recent connections failed at 1 of 2
reset a
reset b
reset c
reset d
