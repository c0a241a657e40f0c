# The only pod is replaced between two passes. Its process lives on, as with the mirror of a static pod: nothing is cut or refused.
service web/http 10.96.0.10:80/tcp
endpoint web/http 10.1.0.5:8080 uid a slice s
pass
connect old 10.96.0.10:80/tcp to 10.1.0.5:8080
remove endpoint web/http 10.1.0.5:8080 uid a slice s
endpoint web/http 10.1.0.5:8080 uid y slice s
run 10s
expect ops none; conn old open; segments 3
# The next one has a new kernel. Calico has deleted the entry in conntrack.
run 30s
stall old
untrack old
remove endpoint web/http 10.1.0.5:8080 uid y slice s
endpoint web/http 10.1.0.5:8080 uid z slice s
run 1s
expect ops none; conn old reset
