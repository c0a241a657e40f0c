# A mark's counters do not tell UDP from TCP, and many servers of UDP never answer. So only a mark without UDP is judged by them.
no-fault nothing changes in the kernel
option source manifests
service logs/all FWM:7 address 203.0.113.10 marks 514/udp
endpoint logs/all 10.1.0.5:0
service shop/all FWM:8 address 203.0.113.11 marks 80,443
endpoint shop/all 10.1.0.6:0
run 2s
mute 10.1.0.5:0
mute 10.1.0.6:0
connect datagram FWM:7
connect syn FWM:8
run 85s
expect reason FWM:7 none; reason FWM:8 ConnectionsFail
