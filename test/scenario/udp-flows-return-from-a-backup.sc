# UDP drains by default here, but a sender that keeps its port would stay at the backup for ever.
option source manifests
option drain-protocols default
service log 10.96.0.10:514/udp health-check tcp
endpoint log 10.1.0.5:514
endpoint log 10.1.0.6:514 slice spare backup
pass
check 10.1.0.5:514 of log fails
run 1s
connect sender 10.96.0.10:514/udp to 10.1.0.6:514
check 10.1.0.5:514 of log passes
run 5s
expect rs 10.1.0.6:514 none
