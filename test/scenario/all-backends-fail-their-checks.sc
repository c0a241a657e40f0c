# If all backends fail, they stay in service: more likely the check is wrong than all of them.
no-fault the results of checks are not repeated after a death
service web/http 10.96.0.10:80/tcp health-check tcp
endpoint web/http 10.1.0.5:8080
endpoint web/http 10.1.0.6:8080
pass
check 10.1.0.5:8080 of web fails
pass
expect ops rs-zero 10.1.0.5:8080
check 10.1.0.6:8080 of web fails
pass
expect log all backends of 10.96.0.10:80/tcp fail their health checks: they stay in service
expect ops rs-raise 10.1.0.5:8080; state 10.96.0.10:80/tcp failing; way 10.96.0.10:80 unanswered checks
check 10.1.0.6:8080 of web passes
pass
expect ops rs-zero 10.1.0.5:8080
# A failing backend is not added, and one that leaves and comes back is as any other.
endpoint web/http 10.1.0.7:8080
check 10.1.0.7:8080 of web fails
pass
expect ops none
