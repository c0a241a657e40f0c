# If all backends of the zone fail their checks, those of other zones should serve.
no-fault the Nodes and the results of checks are not repeated after a death
service web/http 10.96.0.10:80/tcp health-check tcp
endpoint web/http 10.1.0.5:8080 for-zone a
endpoint web/http 10.1.0.6:8080 for-zone b
pass
node n1 192.168.0.1 a
run 5s
expect rs 10.1.0.6:8080 none
check 10.1.0.5:8080 of web fails
run 5s
expect rs 10.1.0.6:8080 weight 1
# If those fail too, the zone's own stay in service, and the others are still checked.
check 10.1.0.6:8080 of web fails
run 5s
expect rs 10.1.0.5:8080 weight 1; rs 10.1.0.6:8080 weight 0
check 10.1.0.6:8080 of web passes
run 5s
expect rs 10.1.0.5:8080 weight 0; rs 10.1.0.6:8080 weight 1
check 10.1.0.5:8080 of web passes
run 5s
expect rs 10.1.0.5:8080 weight 1; rs 10.1.0.6:8080 none
# An operator drain opens the next zone too.
operator drain 10.1.0.5:8080 force
run 5s
expect rs 10.1.0.5:8080 weight 0; rs 10.1.0.6:8080 weight 1
operator undrain 10.1.0.5:8080
