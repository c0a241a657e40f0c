# Without clients an ejection expires. The log tells that from a backend that works again.
no-fault reports are not repeated after a death
option second-try on
service web/http 10.96.0.10:80/tcp
endpoint web/http 10.1.0.5:8080
endpoint web/http 10.1.0.6:8080
pass
probes accepted all
probes refused 10.1.0.6:8080
report 10.96.0.10:80/tcp 10.1.0.6:8080 reset
run 3m
expect log 1 times 10.1.0.6:8080 is no longer counted as failing, without proof
report 10.96.0.10:80/tcp 10.1.0.6:8080 reset
run 1s
probes accepted all
run 2s
expect log 0 times without proof; log 1 times over after
