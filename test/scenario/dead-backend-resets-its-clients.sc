# A pod's node loses power. The endpoint is not ready any more, but nothing closes its connections: the client retransmits until it gets a reset.
service web/http 10.96.0.10:80/tcp
endpoint web/http 10.1.0.5:8080
endpoint web/http 10.1.0.6:8080
pass
connect waits 10.96.0.10:80/tcp to 10.1.0.5:8080
connect idle 10.96.0.10:80/tcp to 10.1.0.6:8080
connect quiet 10.96.0.10:80/tcp to 10.1.0.5:8080
mute 10.1.0.5:8080
clock +40s
send waits
endpoint web/http 10.1.0.5:8080 notready
run 29s
expect drain 10.1.0.5:8080 keep; conn waits open; first-line warning: 10.1.0.5:8080 drains, but answers no client
run 15s
expect outcome 10.1.0.5:8080 dead cut 2; cut waits; cut quiet
expect conn idle open; log outcome=dead
