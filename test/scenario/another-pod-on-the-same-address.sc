# A pod is removed, and another one gets its address while connections drain. The new kernel resets them.
service web/http 10.96.0.10:80/tcp
endpoint web/http 10.1.0.5:8080 uid a slice s
endpoint web/http 10.1.0.6:8080 uid b slice s
pass
connect old 10.96.0.10:80/tcp to 10.1.0.5:8080
remove endpoint web/http 10.1.0.5:8080 uid a slice s
pass
expect ops rs-zero 10.1.0.5:8080; drain 10.1.0.5:8080 settle
run 2s
expect drain 10.1.0.5:8080 keep
stall old
endpoint web/http 10.1.0.5:8080 uid z slice s
run 100ms
expect ops rs-raise 10.1.0.5:8080; outcome 10.1.0.5:8080 superseded cut 0; conn old reset
run 15s
straggler new 10.96.0.10:80/tcp 10.1.0.5:8080
stall new # a prompt would reset it
# The same pod comes back: only its weight is raised.
remove endpoint web/http 10.1.0.5:8080 uid z slice s
pass
endpoint web/http 10.1.0.5:8080 uid z slice s
run 100ms
expect ops rs-raise 10.1.0.5:8080; conn new open; outcome 10.1.0.5:8080 undrained
# A pod without a known uid does not count as another pod.
remove endpoint web/http 10.1.0.5:8080 uid z slice s
pass
endpoint web/http 10.1.0.5:8080 slice s
run 100ms
expect ops rs-raise 10.1.0.5:8080; conn new open
