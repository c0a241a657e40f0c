# No other director can have connections to it.
option pair vrrp
option source manifests
service web 203.0.113.10:80/tcp scheduler mh
endpoint web 10.1.0.5:80 notready
endpoint web 10.1.0.6:80
endpoint web 10.1.0.7:80
pass
expect rs 10.1.0.5:80 none
endpoint web 10.1.0.7:80 notready
run 1s
expect rs 10.1.0.7:80 none; outcome 10.1.0.7:80 empty
