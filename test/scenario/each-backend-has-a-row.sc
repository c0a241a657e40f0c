# The kernel does not keep a UDP backend that is out of service. It has a row all the same, with the right cause.
no-fault the ages depend on the retries
service log/syslog 10.96.0.10:514/udp health-check tcp
endpoint log/syslog 10.1.0.5:514
endpoint log/syslog 10.1.0.6:514
endpoint log/syslog 10.1.0.7:514
pass
check 10.1.0.6:514 of log fails
operator drain 10.1.0.7
run 5s
expect rs 10.1.0.6:514 none; row 10.1.0.5:514 serves; row 10.1.0.6:514 failing 5; row 10.1.0.7:514 drained by operator 5
expect step default/log 1 of 3 get; step default/log 10.1.0.7:514 drained by operator
check 10.1.0.5:514 of log fails
run 1s
expect row 10.1.0.5:514 stays in service, because no other backend can take over
