# dead-drain-limit is for TCP, so probes tell a server that finishes its associations from one that has crashed.
option source manifests
option drain-protocols default
service hss 10.96.0.10:3868/sctp health-check tcp
endpoint hss 10.1.0.5:3868
endpoint hss 10.1.0.6:3868
pass
connect c1 10.96.0.10:3868/sctp to 10.1.0.5:3868
probes refused 10.1.0.5
check 10.1.0.5:3868 of hss fails
run 2m
expect conn c1 open
probes lost 10.1.0.5
run 51s
expect cut c1
check 10.1.0.5:3868 of hss passes
run 10s
