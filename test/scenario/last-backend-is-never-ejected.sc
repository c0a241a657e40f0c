# An ejected backend serves again when its last sibling leaves.
option second-try on
service web/http 10.96.0.10:80/tcp
endpoint web/http 10.1.0.5:8080
endpoint web/http 10.1.0.6:8080
pass
probes refused 10.1.0.5:8080
report 10.96.0.10:80/tcp 10.1.0.5:8080 reset
run 1s
expect ops rs-zero 10.1.0.5:8080
remove endpoint web/http 10.1.0.6:8080
run 1s
expect rs 10.1.0.5:8080 weight 1; served 10.96.0.10:80/tcp; element second-try { 10.96.0.10 . tcp . 80 } none
probes accepted 10.1.0.5:8080
run 2s
expect problem none
