# A report from one Service is enough. A Service that gains the backend later leaves it out too, but not another pod there.
option second-try on
service web/http 10.96.0.10:80/tcp
service api/http 10.96.0.11:80/tcp
endpoint web/http 10.1.0.5:8080 uid one
endpoint web/http 10.1.0.6:8080
endpoint api/http 10.1.0.5:8080 uid one
endpoint api/http 10.1.0.6:8080
pass
probes refused 10.1.0.5:8080
report 10.96.0.10:80/tcp 10.1.0.5:8080 reset
run 5ms
expect messages 2 rs-zero
service late/http 10.96.0.12:80/tcp
endpoint late/http 10.1.0.5:8080 uid one
endpoint late/http 10.1.0.6:8080
pass
expect rs 10.1.0.5:8080 none on 10.96.0.12:80/tcp
endpoint web/http 10.1.0.5:8080 uid two
endpoint api/http 10.1.0.5:8080 uid two
endpoint late/http 10.1.0.5:8080 uid two
run 3s
expect rs 10.1.0.5:8080 weight 1 on 10.96.0.10:80/tcp; problem none
