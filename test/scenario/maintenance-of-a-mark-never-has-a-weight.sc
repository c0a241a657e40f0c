# The packet filter cannot refuse its clients meanwhile.
option pair vrrp
option connection-sync on
option source manifests
service web FWM:7 scheduler mh forwarding route address 203.0.113.10
endpoint web 10.1.0.5:0 notready
endpoint web 10.1.0.6:0
pass
expect messages 0 rs-zero; rs 10.1.0.5:0 weight 0
