# Earlier versions served pods by a firewall mark. Its connections end by themselves: an upgrade starts no limit.
option drain-limit 1m
service web/http 10.96.0.10:80/tcp balancer 203.0.113.200 policy Local
endpoint web/http 10.1.0.5:8080
endpoint web/http 10.1.0.6:8080
endpoint web/http 10.1.0.7:8080
endpoint web/http 10.1.0.8:8080
service dns/udp 10.96.0.53:53/udp balancer 203.0.113.53 policy Local
endpoint dns/udp 10.1.0.9:53
pass
old-mark FWM:1544959243/tcp 10.1.0.5:8080 web
old-mark FWM:1544959243/tcp 10.1.0.6:8080 web
old-mark FWM:1544959243/tcp 10.1.0.7:8080 web
old-mark FWM:1544959243/tcp 10.1.0.8:8080 web
old-mark FWM:1545601025/udp 10.1.0.9:53 dns
straggler ends FWM:1544959243/tcp 10.1.0.5:8080
straggler leaves FWM:1544959243/tcp 10.1.0.6:8080
straggler long FWM:1544959243/tcp 10.1.0.7:8080
straggler query FWM:1545601025/udp 10.1.0.9:53
run 3m
expect conn ends open; conn leaves open; conn long open; rs 10.1.0.8:8080 none on FWM:1544959243/tcp
expect rs 10.1.0.9:53 weight 1 on FWM:1545601025/udp; problem none
reset ends
run 90s
expect rs 10.1.0.5:8080 none on FWM:1544959243/tcp

# Its backends leave like all others.
remove endpoint web/http 10.1.0.6:8080
remove endpoint dns/udp 10.1.0.9:53
run 1s
expect rs 10.1.0.6:8080 weight 0 on FWM:1544959243/tcp; conn leaves open; vs FWM:1545601025/udp none
reset leaves
run 15s
expect rs 10.1.0.6:8080 none on FWM:1544959243/tcp

# The key stays steered while they drain, or nothing would answer them.
remove service web
run 30s
restart
run 25s
expect element steered { 203.0.113.200 . tcp . 80 }; conn long open
run 25s
expect cut long; address 203.0.113.200 none; vs FWM:1544959243/tcp none; journal vs FWM:1544959243/tcp none
