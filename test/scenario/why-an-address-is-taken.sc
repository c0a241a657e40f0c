# `sluice why` with the name of a Service that does not get its address or port.
no-fault only about what is shown
service web/http 10.96.0.10:80/tcp created 100
endpoint web/http 10.1.0.5:8080
service copy/http 10.96.0.10:80/tcp created 200
run 2s
expect way default/copy unserved default/web
remove service copy

foreign vs-add 10.96.0.10:81/tcp
theirs 10.96.0.10:81/tcp
run 31s
service api/http 10.96.0.10:81/tcp
endpoint api/http 10.1.0.6:8080
run 2s
expect way default/api unserved another
remove service api
run 2s
