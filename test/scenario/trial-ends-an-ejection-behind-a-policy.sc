# A policy drops the probes. The client's success elsewhere is the control, and only a client can show the backend's return.
option second-try on
service web/http 10.96.0.10:80/tcp
endpoint web/http 10.1.0.5:8080
endpoint web/http 10.1.0.6:8080
pass
probes lost all
report 10.96.0.10:80/tcp 10.1.0.5:8080
run 5s
expect ops none
report 10.96.0.10:80/tcp 10.1.0.6:8080 served
report 10.96.0.10:80/tcp 10.1.0.5:8080
run 1s
expect ops rs-zero 10.1.0.5:8080; ejected 10.1.0.5:8080 silent
run 2s
expect ops none
run 1s
expect ops rs-raise 10.1.0.5:8080; ejected 10.1.0.5:8080 silent; note 10.1.0.5:8080 on-trial; row 10.1.0.5:8080 to test whether it is back; problem backends fails
# Each failed trial doubles the time until the next one.
report 10.96.0.10:80/tcp 10.1.0.5:8080
run 5900ms
expect ops rs-zero 10.1.0.5:8080
run 200ms
expect ops rs-raise 10.1.0.5:8080
report 10.96.0.10:80/tcp 10.1.0.5:8080 served from 10.1.9.1
run 1ms
expect ops none; ejected 10.1.0.5:8080 none; problem none
# The first client may be blocked, so it counts no more. Another one does.
run 1s
report 10.96.0.10:80/tcp 10.1.0.6:8080 served
report 10.96.0.10:80/tcp 10.1.0.5:8080
run 5s
expect ops none; probes 0
report 10.96.0.10:80/tcp 10.1.0.5:8080 from 10.1.9.1
report 10.96.0.10:80/tcp 10.1.0.6:8080 served from 10.1.9.1
run 1s
expect ops rs-zero 10.1.0.5:8080
# Without any client the ejection lapses.
run 118s
expect ejected 10.1.0.5:8080 silent
run 2s
expect ejected 10.1.0.5:8080 none; problem none
