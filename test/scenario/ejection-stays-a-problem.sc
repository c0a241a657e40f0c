# A failing check of one backend must not end the problem of another one that is still ejected.
option second-try on
service web/http 10.96.0.10:80/tcp health-check tcp
endpoint web/http 10.1.0.5:8080
endpoint web/http 10.1.0.6:8080
endpoint web/http 10.1.0.7:8080
pass
probes refused 10.1.0.5:8080
report 10.96.0.10:80/tcp 10.1.0.5:8080 reset
run 500ms
expect ejected 10.1.0.5:8080 refuses; problem backends fails
check 10.1.0.7:8080 of web fails
run 3s
expect ejected 10.1.0.5:8080 refuses
expect problem backends fails; problem health; log 0 times over after
check 10.1.0.7:8080 of web passes
run 3s
expect rs 10.1.0.7:8080 weight 1; problem backends fails
