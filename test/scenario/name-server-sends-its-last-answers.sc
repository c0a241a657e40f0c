# A terminating name server keeps its queries for two seconds, and /quiet waits for that. Other UDP backends are deleted at once.
no-fault a failure moves the end of the grace
service dns/dns 10.96.0.53:53/udp
service game/play 10.96.0.54:4000/udp
service off/dns 10.96.0.55:53/udp drain-udp false
endpoint dns/dns 10.1.2.5:53
endpoint dns/dns 10.1.2.6:53
endpoint dns/dns 10.1.2.7:53
endpoint game/play 10.1.3.5:4000
endpoint game/play 10.1.3.6:4000
endpoint off/dns 10.1.4.5:53
endpoint off/dns 10.1.4.6:53
pass
connect query 10.96.0.53:53/udp to 10.1.2.5:53
connect other 10.96.0.53:53/udp to 10.1.2.6:53
endpoint dns/dns 10.1.2.5:53 terminating
endpoint dns/dns 10.1.2.6:53 dying
endpoint game/play 10.1.3.5:4000 terminating
endpoint off/dns 10.1.4.5:53 terminating
run 1900ms
expect ops rs-zero 10.1.2.5:53, rs-del 10.1.2.6:53 10.1.3.5:4000 10.1.4.5:53; hook 10.1.2.5 waits; conn query on 10.1.2.5:53
run 200ms
expect ops rs-del 10.1.2.5:53; hook 10.1.2.5 drained; outcome 10.1.2.5:53 not-serving
