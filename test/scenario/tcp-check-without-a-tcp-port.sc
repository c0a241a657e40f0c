# A TCP check in a UDP Service has to name its port, unless no one port suits all backends.
service dns 10.96.0.10:53/udp health-check tcp
endpoint dns 10.1.0.5:53
endpoint dns 10.1.0.6:53
pass
expect first-line connects by TCP, but the Service has no TCP port
endpoint dns 10.1.0.7:5353
pass
expect problem none
remove slice dns--5353-2
pass
expect first-line connects by TCP, but the Service has no TCP port
service dns/tcp 10.96.0.10:53/tcp
endpoint dns/tcp 10.1.0.5:53
pass
expect problem none
