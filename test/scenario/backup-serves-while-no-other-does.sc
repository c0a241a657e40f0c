# A backup is not in the kernel while another backend serves. It comes before the last one goes, and drains when one is back.
service web/http 10.96.0.10:80/tcp
endpoint web/http 10.1.0.5:8080 weight 3
endpoint web/http 10.1.0.9:8080 slice sorry backup
pass
expect rs 10.1.0.9:8080 none; note 10.1.0.9:8080 standby; note 10.1.0.5:8080 none; problem none
expect step default/web 1 of 2 get new connections; step default/web 10.1.0.9:8080 standby: is a backup, and another backend serves
# One that terminates still serves.
endpoint web/http 10.1.0.5:8080 terminating
pass
expect ops none
endpoint web/http 10.1.0.5:8080 dying
pass
expect ops rs-add 10.1.0.9:8080, rs-zero 10.1.0.5:8080; note 10.1.0.9:8080 backup
expect first-line only backups serve; reason 10.96.0.10:80/tcp OnlyBackups; way default/web served
connect sorry 10.96.0.10:80/tcp to 10.1.0.9:8080
run 1s
endpoint web/http 10.1.0.5:8080 ready
pass
expect ops rs-add 10.1.0.5:8080, rs-zero 10.1.0.9:8080; log why=standby; problem none
restart
run 1m
expect ops none; conn sorry open; drain 10.1.0.9:8080 keep
reset sorry
run 15s
expect ops rs-del 10.1.0.9:8080; note 10.1.0.9:8080 standby
# With a backup, draining the last other backend refuses nobody, and needs no --force.
operator drain 10.1.0.5
pass
expect ops rs-add 10.1.0.9:8080, rs-zero 10.1.0.5:8080
operator drain 10.1.0.9 refused
operator undrain 10.1.0.5
run 1s
expect rs 10.1.0.5:8080 weight 3; rs 10.1.0.9:8080 none
