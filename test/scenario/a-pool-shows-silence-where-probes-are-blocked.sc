# No probe reaches a remote pod, and no Node is known. But the policy has admitted the open connection, and a new one fails too.
no-fault it lasts long, and its deletion is like any other at a limit
option second-try on
option keep-idle on
service web/http 10.96.0.10:80/tcp affinity 600s silence-limit 40s
endpoint web/http 10.1.0.5:8080 on n2
endpoint web/http 10.1.0.6:8080 here
pass
connect pool 10.96.0.10:80/tcp to 10.1.0.5:8080
mute 10.1.0.5:8080
probes lost 10.1.0.5
report 10.96.0.10:80/tcp 10.1.0.5:8080 data
run 2s
report 10.96.0.10:80/tcp 10.1.0.5:8080 sent
run 8s
expect ops none
run 6s
expect ops rs-zero 10.1.0.5:8080
run 15s
expect ops none
# Its answer to a keepalive brings the trial.
mute 10.1.0.5:8080 no
run 7s
expect ops rs-raise 10.1.0.5:8080; conn pool open
report 10.96.0.10:80/tcp 10.1.0.5:8080 heard
run 1s
expect problem none
mute 10.1.0.5:8080
report 10.96.0.10:80/tcp 10.1.0.5:8080 data from 10.1.9.1
report 10.96.0.10:80/tcp 10.1.0.5:8080 from 10.1.9.1
run 40s
expect conn pool open
run 4s
# No trial follows the cut at once, or it would get the same client again.
expect outcome 10.1.0.5:8080 dead cut 1; cut pool; rs 10.1.0.5:8080 none
probes accepted all
