# A person takes an external IP out of a Service. It may be another machine's, so one connection must not keep it bound.
service web/http 10.96.0.10:80/tcp external 203.0.113.2
endpoint web/http 10.1.0.5:8080
pass
connect one 203.0.113.2:80/tcp
service web/http 10.96.0.10:80/tcp external none
run 80s
expect cut one; address 203.0.113.2 none
