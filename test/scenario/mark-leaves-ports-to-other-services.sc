option source manifests
service old FWM:7 address 203.0.113.10 marks 256-511 created 1
endpoint old 10.1.0.5:0
service new FWM:8 address 203.0.113.10 marks 500-520 created 2
endpoint new 10.1.0.6:0
pass
expect problem 500-511/tcp at 203.0.113.10 also belongs to default/old
connect a 203.0.113.10:511/tcp to 10.1.0.5:0
connect b 203.0.113.10:512/tcp to 10.1.0.6:0

# It keeps its port without a server, too.
service one 203.0.113.10:300/tcp created 3
pass
expect refused 203.0.113.10:300/tcp
connect c 203.0.113.10:301/tcp to 10.1.0.5:0
remove service one
pass
connect d 203.0.113.10:300/tcp to 10.1.0.5:0

service old FWM:7 marks 256-499
pass
expect problem none
connect e 203.0.113.10:500/tcp to 10.1.0.6:0
