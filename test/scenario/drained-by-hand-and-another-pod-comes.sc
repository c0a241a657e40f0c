# Another pod gets the address of one that the operator drains. The old pod's connections end, and the new pod is out of service too.
service web/http 10.96.0.10:80/tcp
endpoint web/http 10.1.0.5:8080 uid a slice s
endpoint web/http 10.1.0.6:8080 uid b slice s
pass
connect old 10.96.0.10:80/tcp to 10.1.0.5:8080
operator drain 10.1.0.5:8080
run 2s
stall old
remove endpoint web/http 10.1.0.5:8080 uid a slice s
endpoint web/http 10.1.0.5:8080 uid z slice s
run 12s
expect ops none; conn old over; backend 10.1.0.5 drained
operator undrain 10.1.0.5:8080
run 2s
expect ops rs-raise 10.1.0.5:8080
connect new 10.96.0.10:80/tcp to 10.1.0.5:8080
