# The passive check ignores such a mark, because its old flows may go on. So nothing would tell that the server has stopped.
option drain-sessions default
option source manifests
service shop/all FWM:8 address 203.0.113.11 marks 443,443/udp affinity 600s health-check none
endpoint shop/all 10.1.0.6:0
endpoint shop/all 10.1.0.7:0
run 2s
service shop/all FWM:8 marks 443
run 1m
restart
run 2s
connect c1 FWM:8 to 10.1.0.6:0 from alice
close c1
operator drain 10.1.0.6
run 5s
connect c2 FWM:8 to 10.1.0.7:0 from alice
