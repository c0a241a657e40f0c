# Under the policy Local, outside clients are not masqueraded. After a pause, a flow at another node's pod would get no replies.
option drain-protocols cluster
service calls/rtp 10.96.0.6:5004/udp external 203.0.113.200
endpoint calls/rtp 10.1.0.5:5004
endpoint calls/rtp 10.1.0.6:5004 here
pass
connect far 203.0.113.200:5004/udp to 10.1.0.5:5004
connect near 203.0.113.200:5004/udp to 10.1.0.6:5004
service calls/rtp 10.96.0.6:5004/udp external 203.0.113.200 policy Local
run 1s
send far
expect conn far on 10.1.0.6:5004
# A terminating pod of this node still keeps its flows.
endpoint calls/rtp 10.1.0.7:5004 here
endpoint calls/rtp 10.1.0.6:5004 terminating here
run 1s
send near
expect conn near on 10.1.0.6:5004
