# By a cluster's default, a terminating pod keeps its UDP flows. An endpoint that is only marked not ready counts as serving too,
# but no kubelet will ever say that it has stopped. It keeps its flows only if the Service asks for that.
option drain-protocols cluster
service logs/syslog 10.96.0.5:514/udp
endpoint logs/syslog 10.1.0.5:514
endpoint logs/syslog 10.1.0.6:514
endpoint logs/syslog 10.1.0.7:514
service calls/rtp 10.96.0.6:5004/udp drain-udp true
endpoint calls/rtp 10.1.0.8:5004
endpoint calls/rtp 10.1.0.9:5004
pass
connect q5 10.96.0.5:514/udp to 10.1.0.5:514
connect q6 10.96.0.5:514/udp to 10.1.0.6:514
connect q8 10.96.0.6:5004/udp to 10.1.0.8:5004
endpoint logs/syslog 10.1.0.5:514 terminating
endpoint logs/syslog 10.1.0.6:514 mirrored
endpoint calls/rtp 10.1.0.8:5004 mirrored
run 1s
send q5
send q6
send q8
expect conn q5 on 10.1.0.5:514; conn q6 on 10.1.0.7:514; conn q8 on 10.1.0.8:5004
