no-fault a fault may end the process between the journal and the saved drains
option source manifests
option saved-drains on
service web/http 10.96.0.10:80/tcp
endpoint web/http 10.1.0.5:8080 name web1
endpoint web/http 10.1.0.6:8080 name web2
endpoint web/http 10.1.0.7:8080 name web3
pass
operator drain 10.1.0.5 as web1 limit 1m
operator drain 10.1.0.6
operator undrain 10.1.0.6
pass
# The first start fails early, and leaves an empty journal.
restart after-boot
sync later
pass
restart
sync
pass
expect journal hand 10.1.0.5; journal named 10.1.0.5; journal hand 10.1.0.6 none; journal lost none
connect a 10.96.0.10:80/tcp
connect b 10.96.0.10:80/tcp
connect c 10.96.0.10:80/tcp
expect backend 10.1.0.5 drained; rs 10.1.0.6:8080 weight 1
reset a
reset b
reset c
run 20s
# It still follows its name.
remove endpoint web/http 10.1.0.5:8080
endpoint web/http 10.1.0.8:8080 name web1
run 2s
restart after-boot
sync
pass
expect journal hand 10.1.0.8; backend 10.1.0.8 drained
operator undrain 10.1.0.8
restart after-boot
sync
pass
expect rs 10.1.0.8:8080 weight 1
