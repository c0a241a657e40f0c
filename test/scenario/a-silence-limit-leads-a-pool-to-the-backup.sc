# One ignored connection is no reason for the backup to serve. But the client's next one is.
no-fault it lasts long
option second-try on
option keep-idle on
service db/sql 10.96.0.10:80/tcp silence-limit 10s
endpoint db/sql 10.1.0.5:8080 on n2
endpoint db/sql 10.1.0.6:8080 here slice spare backup
pass
connect pool 10.96.0.10:80/tcp
run 5s
mute 10.1.0.5:8080
probes lost 10.1.0.5
report 10.96.0.10:80/tcp 10.1.0.5:8080 data
run 16s
expect ops none; cut pool
report 10.96.0.10:80/tcp 10.1.0.5:8080
run 1s
expect rs 10.1.0.6:8080 weight 1; rs 10.1.0.5:8080 weight 0
probes accepted all
