# The servers have a port of their own.
option pair vrrp
foreign node-ip-add 203.0.113.10
service web FWM:7 address 203.0.113.10
endpoint web 10.1.0.5:8080
endpoint web 10.1.0.6:8080
pass
connect held FWM:7 to 10.1.0.5:8080
operator drain 10.1.0.5
pass
expect ops rs-zero 10.1.0.5:8080
restart
run 3s
expect ops none; backend 10.1.0.5 draining; conn held open
reset held
run 20s
expect ops none; backend 10.1.0.5 drained
operator undrain 10.1.0.5
pass
expect ops rs-raise 10.1.0.5:8080; backend 10.1.0.5 served
