# Every director deletes the server at once, so there is nothing to copy.
option pair vrrp
option connection-sync on
option source manifests
service dns 203.0.113.10:5000/udp
endpoint dns 10.1.0.5:5000
endpoint dns 10.1.0.6:5000
service web 203.0.113.10:80/tcp drain-limit 0s
endpoint web 10.1.0.5:80
endpoint web 10.1.0.6:80
pass
endpoint dns 10.1.0.5:5000 notready
endpoint web 10.1.0.5:80 notready
run 5s
expect rs 10.1.0.5:5000 none; rs 10.1.0.5:80 none; messages 0 rs-add
