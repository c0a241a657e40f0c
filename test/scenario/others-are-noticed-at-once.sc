# IPVS sends no notifications, but sluice notices within half a second that the number of virtual servers changed.
service web/http 10.96.0.10:80/tcp external 203.0.113.200
endpoint web/http 10.1.0.5:8080
pass
run 10s
quietly vs-add 203.0.113.200:8443/tcp
run 1s
expect served 203.0.113.200:8443/tcp; ops serve 203.0.113.200:8443/tcp
quietly vs-del 203.0.113.200:8443/tcp
run 1s
expect served 203.0.113.200:8443/tcp no
quietly flush-vs
run 1s
expect rs 10.1.0.5:8080 weight 1 on 10.96.0.10:80/tcp; rs 10.1.0.5:8080 weight 1 on 203.0.113.200:80/tcp; served 10.96.0.10:80/tcp
# If nothing changed, sluice does not read the table again.
run 10s
expect reads 0
