option source manifests
service web FWM:7 address 203.0.113.10 marks 80,443 health-check tcp
endpoint web 10.1.0.5:0
endpoint web 10.1.0.6:0
pass
connect c1 FWM:7 to 10.1.0.5:0
probes lost 10.1.0.5
check 10.1.0.5:0 of web fails
run 29s
expect conn c1 open
run 2s
expect cut c1
check 10.1.0.5:0 of web passes
run 10s
