# `sluice why` and the first line of `sluice status`, if the kernel has other virtual servers than the Services want.
no-fault only about what is shown
service web/http 10.96.0.10:80/tcp
endpoint web/http 10.1.0.5:8080
run 2s
expect way 10.1.0.5:8080 unserved default/web

sync later
restart
expect way default/web unserved yet
unread service web
restart
sync
run 2s
expect way default/web served keeps
read service web
run 2s

connect c 10.96.0.10:80/tcp
remove service web
run 2s
expect way 10.96.0.10:80 refused deleted; way default/web refused deleted; first-line warning: no Service with an address is defined
reset c
run 2m

foreign vs-add 10.96.0.11:80/tcp
theirs 10.96.0.11:80/tcp
run 31s
expect way 10.96.0.11:80 unserved another
service api/http 10.96.0.11:80/tcp
endpoint api/http 10.1.0.6:8080
run 2s
expect way default/api unserved another
remove service api
run 2s
