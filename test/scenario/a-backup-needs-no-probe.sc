# A standby listens only after its promotion, and a policy may block its probes. It takes over from a primary that refuses.
option second-try on
service db/sql 10.96.0.12:80/tcp
endpoint db/sql 10.1.2.5:8080 here
endpoint db/sql 10.1.2.6:8080 on n3 slice standby backup
pass
probes refused 10.1.2.5
probes lost 10.1.2.6
report 10.96.0.12:80/tcp 10.1.2.5:8080 reset from node
run 5ms
expect rs 10.1.2.6:8080 weight 1; rs 10.1.2.5:8080 weight 0
probes accepted all
