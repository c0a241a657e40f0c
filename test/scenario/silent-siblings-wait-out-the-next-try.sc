# The waiting clients of one silent backend must not meet the next one. Without a client's failure that lasts only for seconds.
option second-try on
service web/http 10.96.0.10:80/tcp
endpoints web/http 10.1.0.5:8080 12
pass
probes lost 10.1.0.5:8080 10.1.0.6:8080 10.1.0.7:8080 10.1.0.8:8080 10.1.0.9:8080
report 10.96.0.10:80/tcp 10.1.0.5:8080
run 500ms
report 10.96.0.10:80/tcp 10.1.0.9:8080 served
run 500ms
expect rs 10.1.0.9:8080 weight 1; messages 4 rs-zero
run 4s
expect messages 3 rs-raise; rs 10.1.0.5:8080 weight 0
probes accepted all
