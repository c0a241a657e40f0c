# A backend whose checks fail gets weight 0; its connection stays open, new ones go elsewhere. When it passes again it is raised in place.
no-fault the results of checks are not repeated after a death
service web/http 10.96.0.10:80/tcp health-check tcp
service plain/http 10.96.0.11:80/tcp
endpoint web/http 10.1.0.5:8080
endpoint web/http 10.1.0.6:8080
endpoint plain/http 10.1.0.5:8080
pass
connect held 10.96.0.10:80/tcp to 10.1.0.5:8080
check 10.1.0.5:8080 of web fails
pass
expect ops rs-zero 10.1.0.5:8080; first-line 1 of 2 backends fails its health checks: 10.1.0.5:8080
expect backend 10.1.0.5:8080 served # by the other Service, which does not ask for checks
connect next 10.96.0.10:80/tcp to 10.1.0.6:8080
# After a restart it is still out of service, until its checks pass.
restart
run 1m
expect ops none; conn held open
# The last one that passes cannot be drained without --force.
operator drain 10.1.0.6 of web refused
check 10.1.0.5:8080 of web passes
pass
expect ops rs-raise 10.1.0.5:8080; conn held open; first-line no problem is known
send held
