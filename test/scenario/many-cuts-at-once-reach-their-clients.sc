# The backends of a deleted Service are cut together, so one walk of conntrack finds their clients.
service web/http 10.96.0.10:80/tcp
service api/http 10.96.0.11:80/tcp
endpoint api/http 10.1.0.1:8080
endpoint web/http 10.1.0.1:8080
endpoint web/http 10.1.0.2:8080
endpoint web/http 10.1.0.3:8080
endpoint web/http 10.1.0.4:8080
endpoint web/http 10.1.0.5:8080
pass
connect c1 10.96.0.10:80/tcp to 10.1.0.1:8080
connect c2 10.96.0.10:80/tcp to 10.1.0.2:8080
connect c3 10.96.0.10:80/tcp to 10.1.0.3:8080
connect c4 10.96.0.10:80/tcp to 10.1.0.4:8080
connect c5 10.96.0.10:80/tcp to 10.1.0.5:8080
connect api 10.96.0.11:80/tcp to 10.1.0.1:8080
remove service web
run 61s
expect cut c1; notified c1 both
expect cut c2; notified c2 both
expect cut c3; notified c3 both
expect cut c4; notified c4 both
expect cut c5; notified c5 both
expect conn api open; notified api nobody
