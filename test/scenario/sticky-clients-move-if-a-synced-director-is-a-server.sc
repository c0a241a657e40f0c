# An outdated copy of a session could send packets in a circle, so the default yields, for all Services.
option pair vrrp
option connection-sync on
option drain-sessions default
foreign node-ip-add 203.0.113.102
foreign node-ip-add 203.0.113.10
service mail 203.0.113.10:25/tcp affinity 600s
endpoint mail 10.1.0.8:25
endpoint mail 10.1.0.9:25
pass
connect m1 203.0.113.10:25/tcp to 10.1.0.8:25 from bob
operator drain 10.1.0.8:25
run 1s
connect m2 203.0.113.10:25/tcp to 10.1.0.8:25 from bob
service web 203.0.113.10:80/tcp forwarding route affinity 600s
endpoint web 203.0.113.101:80
endpoint web 203.0.113.102:80
run 2s
expect log 1 times using --drain-sessions=move; shedding on; hook 10.1.0.8:25 quiet
connect m3 203.0.113.10:25/tcp to 10.1.0.9:25 from bob
operator undrain 10.1.0.8:25
foreign node-ip-hide 203.0.113.10
run 1s
expect problem none; shedding on
