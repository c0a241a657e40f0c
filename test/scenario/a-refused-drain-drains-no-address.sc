# One command drains all its addresses or none: if one is unknown, if together they are the last, or if the journal is full.
no-fault it is about refusals
service web/http 10.96.0.10:80/tcp
endpoint web/http 10.1.0.5:8080
endpoint web/http 10.1.0.6:8080
endpoint web/http 10.1.0.7:8080
pass
operator drain 10.1.0.5 10.1.0.9 refused
operator drain 10.1.0.5 10.1.0.6 10.1.0.7 refused
journal full
operator drain 10.1.0.5 10.1.0.6 refused
journal writable
run 5s
expect ops none; journal hand 10.1.0.5 none; journal hand 10.1.0.6 none
operator drain 10.1.0.5 10.1.0.6
restart
run 1s
expect backend 10.1.0.5 drained; backend 10.1.0.6 drained; backend 10.1.0.7 served
operator undrain 10.1.0.5
operator undrain 10.1.0.6
