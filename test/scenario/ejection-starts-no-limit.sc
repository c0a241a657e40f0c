# An ejection is no drain: no limit cuts the connections of an ejected backend. They start when it leaves.
option second-try on
service web/http 10.96.0.10:80/tcp drain-limit 20s dead-drain-limit 10s
endpoint web/http 10.1.0.5:8080
endpoint web/http 10.1.0.6:8080
pass
connect held 10.96.0.10:80/tcp to 10.1.0.5:8080
mute 10.1.0.5:8080
send held
probes lost 10.1.0.5:8080
report 10.96.0.10:80/tcp 10.1.0.5:8080
run 17s
report 10.96.0.10:80/tcp 10.1.0.5:8080
send held
run 25s
expect rs 10.1.0.5:8080 weight 0; drain none; journal drain 10.1.0.5:8080 none; conn held open
# It may return at any time, so a hook has to wait.
expect hook 10.1.0.5 waits
mute 10.1.0.5:8080 no
send held
remove endpoint web/http 10.1.0.5:8080
run 9s
expect drain 10.1.0.5:8080 keep; journal drain 10.1.0.5:8080; hook 10.1.0.5 quiet; conn held open
run 15s
expect ops rs-del 10.1.0.5:8080; cut held; probes 0; problem none
