# Each copy would be cut again.
option pair vrrp
option connection-sync on
option source manifests
service web 203.0.113.10:80/tcp
endpoint web 10.1.0.5:80
endpoint web 10.1.0.6:80
foreign node-ip-add 203.0.113.10
pass
connect c1 203.0.113.10:80/tcp to 10.1.0.5:80
endpoint web 10.1.0.5:80 notready
run 1s
operator drain 10.1.0.5:80 limit 0s
run 5s
expect cut c1; rs 10.1.0.5:80 none
operator undrain 10.1.0.5:80
run 1s
expect rs 10.1.0.5:80 weight 0
