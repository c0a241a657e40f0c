# dh would refuse the clients of a server of weight 0, and sh would load one other server with them.
option connection-sync on
option source manifests
service web 203.0.113.10:80/tcp scheduler dh
service mail 203.0.113.10:25/tcp scheduler sh
endpoint web 10.1.0.5:80
endpoint web 10.1.0.6:80
endpoint mail 10.1.0.5:25 notready
endpoint mail 10.1.0.6:25
pass
endpoint web 10.1.0.5:80 notready
run 2s
expect rs 10.1.0.5:80 none; rs 10.1.0.5:25 none
