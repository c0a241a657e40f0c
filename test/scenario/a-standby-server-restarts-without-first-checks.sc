# A standby that is a server too gives the others weight 0. They are not new after a restart, so no drain cuts their copies.
no-fault the results of checks are not repeated after a death
option source manifests
option pair vrrp
option drain-limit 10s
foreign node-ip-add 203.0.113.102
foreign node-ip-add 203.0.113.10
foreign node-ip-hide 203.0.113.10
service web 203.0.113.10:80/tcp forwarding route health-check tcp health-check-first unset
endpoint web 203.0.113.101:80
endpoint web 203.0.113.102:80
pass
check 203.0.113.101:80 of web passes
check 203.0.113.102:80 of web passes
pass
counters 203.0.113.101:80 active 3 inactive 0
restart
run 1m
expect ops none; drain none; note 203.0.113.101:80 passive
