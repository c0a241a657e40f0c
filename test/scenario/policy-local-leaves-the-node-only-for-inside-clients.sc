# If no local backend works, pods and the node get those of other nodes, and outside clients are dropped. A pause is no reason.
option second-try on
no-fault the results of checks are not repeated after a death
service web/http 10.96.0.10:80/tcp balancer 203.0.113.200 policy Local health-check tcp
endpoint web/http 10.1.0.5:8080 here
endpoint web/http 10.1.0.6:8080 on n2
pass
probes lost 10.1.0.5:8080
report 10.96.0.10:80/tcp 10.1.0.5:8080
run 5s
expect ops rs-zero 10.1.0.5:8080@10.96.0.10:80/tcp
probes refused 10.1.0.5:8080
report 10.96.0.10:80/tcp 10.1.0.5:8080 reset
run 2s
expect rs 10.1.0.6:8080 weight 1 on 203.0.113.200:80/tcp; rs 10.1.0.5:8080 weight 0 on 203.0.113.200:80/tcp; element no-local-endpoints { 203.0.113.200 . tcp . 80 }
probes accepted 10.1.0.5:8080
run 5s
expect rs 10.1.0.6:8080 none on 203.0.113.200:80/tcp; element no-local-endpoints { 203.0.113.200 . tcp . 80 } none
check 10.1.0.5:8080 of web fails
pass
expect rs 10.1.0.6:8080 weight 1 on 203.0.113.200:80/tcp; element no-local-endpoints { 203.0.113.200 . tcp . 80 }
# If the check fails everywhere, it is probably wrong.
check 10.1.0.6:8080 of web fails
run 5s
expect rs 10.1.0.6:8080 none on 203.0.113.200:80/tcp; rs 10.1.0.5:8080 weight 1 on 203.0.113.200:80/tcp; element no-local-endpoints { 203.0.113.200 . tcp . 80 } none
check 10.1.0.5:8080 of web passes
check 10.1.0.6:8080 of web passes
operator drain 10.1.0.5:8080 force
pass
expect rs 10.1.0.6:8080 weight 1 on 203.0.113.200:80/tcp; element no-local-endpoints { 203.0.113.200 . tcp . 80 }
operator undrain 10.1.0.5:8080
run 5s
expect rs 10.1.0.6:8080 none on 203.0.113.200:80/tcp; element no-local-endpoints { 203.0.113.200 . tcp . 80 } none
