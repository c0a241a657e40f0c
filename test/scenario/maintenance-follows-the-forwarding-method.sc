# Its old entry leaves when it is empty.
option pair vrrp
option connection-sync on
option source manifests
service web 203.0.113.10:80/tcp
endpoint web 10.1.0.5:80 notready
run 1s
service web 203.0.113.10:80/tcp forwarding route
run 5s
expect rs 10.1.0.5:80 weight 0; log rs-add vs=203.0.113.10:80/tcp rs=10.1.0.5:80 weight=0 forwarding="route"
endpoint web 10.1.0.5:80 ready
pass
expect messages 0 rs-add; rs 10.1.0.5:80 weight 1
