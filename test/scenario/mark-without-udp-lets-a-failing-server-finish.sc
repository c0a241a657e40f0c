# It has closed its listener, so it refuses probes. Later its machine stops.
option source manifests
service web FWM:7 address 203.0.113.10 marks 80,443 health-check tcp
endpoint web 10.1.0.5:0
endpoint web 10.1.0.6:0
pass
connect c1 FWM:7 to 10.1.0.5:0
probes refused 10.1.0.5
check 10.1.0.5:0 of web fails
run 10m
expect conn c1 open
probes lost 10.1.0.5
run 35s
expect conn c1 open
run 16s
expect cut c1
check 10.1.0.5:0 of web passes
run 10s
