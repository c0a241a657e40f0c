# Clients with persistence leave at once, as they would not under a limit that is set.
option drain-sessions keep
option pair vrrp
foreign node-ip-add 203.0.113.10
service web FWM:7 address 203.0.113.10 health-check tcp affinity 600s
endpoint web 10.1.0.5:0
endpoint web 10.1.0.6:0
pass
connect first FWM:7 to 10.1.0.5:0 from alice
check 10.1.0.5:0 of web fails
run 5s
expect shedding on
connect second FWM:7 to 10.1.0.6:0 from alice
run 24s
expect conn first open
run 2s
expect cut first; shedding off
check 10.1.0.5:0 of web passes
run 10s
expect rs 10.1.0.5:0 weight 1
