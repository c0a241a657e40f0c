# A server that is added at once would get its copies back.
option pair vrrp
option connection-sync on
option source manifests
service web 203.0.113.10:80/tcp
endpoint web 10.1.0.5:80
endpoint web 10.1.0.6:80
pass
synced c1 203.0.113.10:80/tcp 10.1.0.5:80
operator drain 10.1.0.5:80
run 2s
operator forget 10.1.0.5:80
pass
operator undrain 10.1.0.5:80
run 2s
expect cut c1; rs 10.1.0.5:80 weight 1 active 0
