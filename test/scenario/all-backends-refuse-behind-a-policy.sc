# The probes are dropped, so only clients show that all backends refuse, and that one works again.
option second-try on
service web/http 10.96.0.10:80/tcp
endpoint web/http 10.1.0.5:8080
endpoint web/http 10.1.0.6:8080
pass
probes lost all
report 10.96.0.10:80/tcp 10.1.0.5:8080 reset
report 10.96.0.10:80/tcp 10.1.0.6:8080 reset
run 4s
expect element second-try { 10.96.0.10 . tcp . 80 } none; rs 10.1.0.5:8080 weight 1; rs 10.1.0.6:8080 weight 1; problem refuse
report 10.96.0.10:80/tcp 10.1.0.6:8080 served from 10.1.9.1
run 1s
expect element second-try { 10.96.0.10 . tcp . 80 }; rs 10.1.0.5:8080 weight 1; rs 10.1.0.6:8080 weight 1; problem none
