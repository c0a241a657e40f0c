# The weight of a backend that joins others rises in ten steps. A restart goes on from the kernel's weight.
service web/http 10.96.0.10:80/tcp slow-start 90s
endpoint web/http 10.1.0.5:8080
endpoint web/http 10.1.0.6:8080
pass
expect vs 10.96.0.10:80/tcp sched wrr; rs 10.1.0.5:8080 weight 10; rs 10.1.0.6:8080 weight 10; note 10.1.0.5:8080 none
endpoint web/http 10.1.0.7:8080 slice large weight 3
pass
expect ops rs-add 10.1.0.7:8080; rs 10.1.0.7:8080 weight 3; note 10.1.0.7:8080 slow-start; problem none
expect step default/web 10.1.0.7:8080 slow-start: has 10 % of its weight
run 9999ms
expect ops none
run 1ms
expect ops rs-raise 10.1.0.7:8080; rs 10.1.0.7:8080 weight 6; log why=slow-start
run 30s
restart without-journal
run 9s
expect messages 0 rs-raise; rs 10.1.0.7:8080 weight 15; note 10.1.0.7:8080 slow-start; row 10.1.0.7:8080 has 50 %
run 40s
expect rs 10.1.0.7:8080 weight 27
run 1s
expect rs 10.1.0.7:8080 weight 30; note 10.1.0.7:8080 none
run 5m
expect ops none
# One that returns begins again, even in the middle of a ramp.
operator drain 10.1.0.5
run 1s
operator undrain 10.1.0.5
run 25s
expect rs 10.1.0.5:8080 weight 3
operator drain 10.1.0.5
run 1s
operator undrain 10.1.0.5
pass
expect rs 10.1.0.5:8080 weight 1
# If all are new, there is nobody to take the load.
remove slice web-http-8080-2
remove slice large
endpoint web/http 10.1.0.8:8080
endpoint web/http 10.1.0.9:8080
pass
expect rs 10.1.0.8:8080 weight 10; rs 10.1.0.9:8080 weight 10
