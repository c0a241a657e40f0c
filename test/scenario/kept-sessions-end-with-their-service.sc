# The limit for a deleted Service applies as usual, and nothing is cut before it.
option drain-sessions keep
service web/http 10.96.0.10:80/tcp affinity 600s
endpoint web/http 10.1.0.5:8080
endpoint web/http 10.1.0.6:8080
pass
connect c1 10.96.0.10:80/tcp to 10.1.0.5:8080 from alice
remove service web
run 59s
expect conn c1 open; served 10.96.0.10:80/tcp no; hook 10.1.0.5:8080 waits
run 2s
expect cut c1; vs 10.96.0.10:80/tcp none
