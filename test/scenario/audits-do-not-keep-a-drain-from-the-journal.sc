# An audit takes the first count of a drain, before its first check.
no-fault the audits make too many operations
option sync-period 4ms
service web/http 10.96.0.10:80/tcp
endpoint web/http 10.1.0.5:8080
endpoint web/http 10.1.0.6:8080
pass
connect old 10.96.0.10:80/tcp to 10.1.0.5:8080
remove endpoint web/http 10.1.0.5:8080
run 100ms
expect journal drain 10.1.0.5:8080
