option pair vrrp
foreign node-ip-add 203.0.113.10
service web FWM:7 address 203.0.113.10 health-check tcp
endpoint web 10.1.0.5:0
endpoint web 10.1.0.6:0 slice sorry backup
pass
check 10.1.0.5:0 of web fails
run 1m
connect sorry FWM:7 to 10.1.0.6:0
check 10.1.0.5:0 of web passes
run 2m
expect rs 10.1.0.6:0 weight 0; conn sorry open
connect held FWM:7 to 10.1.0.5:0
endpoint web 10.1.0.7:0
pass
operator drain 10.1.0.5
pass
check 10.1.0.5:0 of web fails
run 2m
expect conn held open
check 10.1.0.5:0 of web passes
operator undrain 10.1.0.5
