# A node that drops the probes of its port 10256 is alive if one of its pods answers.
option second-try on
service web/http 10.96.0.10:80/tcp
endpoint web/http 10.1.0.5:8080 on n2
endpoint web/http 10.1.0.6:8080 on n2
endpoint web/http 10.1.0.7:8080 here
pass
node n1 192.168.0.1
node n2 192.168.0.2
run 1s
probes lost 192.168.0.2 10.1.0.5:8080
report 10.96.0.10:80/tcp 10.1.0.5:8080
run 5s
expect ops rs-zero 10.1.0.5:8080
probes accepted 10.1.0.5:8080
