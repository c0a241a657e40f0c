# What an operator reads on the first day. The stopped backend is "failing" throughout, and nothing suggests that it is back.
no-fault reports and the results of checks are not repeated after a death
option second-try on
service web/http 10.96.0.10:80/tcp health-check tcp
endpoint web/http 10.1.0.5:8080
endpoint web/http 10.1.0.6:8080
pass
probes accepted all
probes refused 10.1.0.6:8080
report 10.96.0.10:80/tcp 10.1.0.6:8080 reset
run 2s
expect first-line 1 of 2 backends fails; row 10.1.0.6:8080 failing; row 10.1.0.6:8080 gets no new connections
expect step 10.1.0.6 failing; step 10.1.0.5 in service; log why=ejected (backend gets no new connections: it fails)
run 15s
expect row 10.1.0.6:8080 failing; row 10.1.0.6:8080 gets connections again; first-line 1 of 2 backends fails
check 10.1.0.6:8080 of web fails
run 3m
expect row 10.1.0.6:8080 failing 3m1; log 0 times over after; log 0 times without proof
expect log 1 times verdict=drained; log fewer than two backends are in service
connect held 10.96.0.10:80/tcp
operator drain 10.1.0.5 force
pass
expect first-line all backends of 10.96.0.10:80/tcp that are not drained fail; advice sluice undrain 10.1.0.5
expect log it still fails
mute 10.1.0.6:8080
connect lost 10.96.0.10:80/tcp
run 7s
expect log recent connections failed at its only backend in service
reset lost
reset held
operator undrain 10.1.0.5
pass
expect log 0 times over after; log its drain has ended
# An operator drain has its own age.
run 20s
operator drain 10.1.0.6
run 2s
operator drain 10.1.0.6
expect row 10.1.0.6:8080 by operator 2s
operator undrain 10.1.0.6
pass
probes accepted all
check 10.1.0.6:8080 of web passes
pass
expect first-line no problem is known; log 1 times over after; log it no longer fails its health checks
