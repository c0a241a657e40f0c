# Without health checks, the kernel's counters show that a backend does not answer. It stays in service.
no-fault nothing changes in the kernel
service web/http 10.96.0.10:80/tcp
endpoint web/http 10.1.0.5:8080
endpoint web/http 10.1.0.6:8080
service logs/udp 10.96.0.11:514/udp
endpoint logs/udp 10.1.0.7:514
run 2s
mute 10.1.0.5:8080
mute 10.1.0.7:514
connect a 10.96.0.10:80/tcp to 10.1.0.5:8080
connect b 10.96.0.10:80/tcp to 10.1.0.6:8080
connect u 10.96.0.11:514/udp
run 85s
expect first-line default/web: 10.96.0.10:80/tcp: recent connections failed at 1 of 2 backends; first-line 10.1.0.5:8080 did not answer; ops none
expect reason 10.96.0.11:514/udp none; way 10.96.0.10:80 served
mute 10.1.0.6:8080
connect c 10.96.0.10:80/tcp to 10.1.0.5:8080
connect d 10.96.0.10:80/tcp to 10.1.0.6:8080
run 60s
expect first-line failed at all 2 backends; advice ip route get 10.1.0.5; way 10.96.0.10:80 unanswered; ops none
# After a restart it is unknown how old the counters are.
restart
run 70s
expect first-line no problem is known
connect f 10.96.0.10:80/tcp to 10.1.0.5:8080
connect g 10.96.0.10:80/tcp to 10.1.0.6:8080
run 60s
expect first-line failed at all 2 backends
mute 10.1.0.5:8080 no
connect e 10.96.0.10:80/tcp to 10.1.0.5:8080
# A backend that leaves is no problem any more.
remove endpoint web/http 10.1.0.6:8080
run 30s
expect first-line no problem is known
reset a
reset b
reset c
reset d
reset e
reset f
reset g
