# Only the leader listens, and a policy drops the probes. When the leader fails, the ejected backend gets connections at once.
option second-try on
service web/http 10.96.0.10:80/tcp
endpoint web/http 10.1.0.5:8080
endpoint web/http 10.1.0.6:8080
pass
probes lost all
report 10.96.0.10:80/tcp 10.1.0.5:8080 reset
report 10.96.0.10:80/tcp 10.1.0.6:8080 served
run 1s
expect ops rs-zero 10.1.0.5:8080
report 10.96.0.10:80/tcp 10.1.0.6:8080 reset
run 1ms
expect ops rs-raise 10.1.0.5:8080; note 10.1.0.5:8080 on-trial
# It keeps them while there is no leader.
run 4s
report 10.96.0.10:80/tcp 10.1.0.5:8080 reset
report 10.96.0.10:80/tcp 10.1.0.5:8080 reset
run 1s
expect ops none
report 10.96.0.10:80/tcp 10.1.0.5:8080 served
report 10.96.0.10:80/tcp 10.1.0.6:8080 reset
run 1s
expect ops rs-zero 10.1.0.6:8080; ejected 10.1.0.5:8080 none
probes accepted all
