# A refused connection has one retry, which must not meet another backend that refuses. A silent one may have a policy.
option second-try on
service web/http 10.96.0.10:80/tcp
endpoints web/http 10.1.0.5:8080 4
pass
probes refused 10.1.0.5:8080 10.1.0.6:8080
probes lost 10.1.0.7:8080
report 10.96.0.10:80/tcp 10.1.0.5:8080 reset
run 2s
expect ops rs-zero 10.1.0.5:8080 10.1.0.6:8080
run 2s
expect ops rs-raise 10.1.0.6:8080
# The same holds when both are on trial.
report 10.96.0.10:80/tcp 10.1.0.6:8080 reset
run 20s
expect rs 10.1.0.5:8080 weight 1; rs 10.1.0.6:8080 weight 1
report 10.96.0.10:80/tcp 10.1.0.5:8080 reset
report 10.96.0.10:80/tcp 10.1.0.5:8080 reset
run 5ms
expect ops rs-zero 10.1.0.5:8080 10.1.0.6:8080
run 4s
expect note 10.1.0.6:8080 on-trial
probes accepted all
