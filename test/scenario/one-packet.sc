# Only UDP gets the flag, and it changes in place.
option second-try on
service logs/udp 10.96.0.10:514/udp one-packet true
service logs/tcp 10.96.0.10:514/tcp
endpoint logs/udp 10.1.0.5:514
endpoint logs/udp 10.1.0.6:514
endpoint logs/tcp 10.1.0.5:514
pass
expect vs 10.96.0.10:514/udp one-packet true; vs 10.96.0.10:514/tcp one-packet false; problem none
service logs/udp 10.96.0.10:514/udp one-packet false
pass
expect vs 10.96.0.10:514/udp one-packet false
service logs/udp 10.96.0.10:514/udp one-packet true
pass
restart
pass
expect ops none; vs 10.96.0.10:514/udp one-packet true
# No connection is counted, so these schedulers cannot spread anything.
service logs/udp 10.96.0.10:514/udp scheduler wlc
pass
expect log one backend gets all datagrams
remove service logs
run 2m
service web/http 10.96.0.11:80/tcp one-packet true
endpoint web/http 10.1.0.5:8080
pass
expect first-line sluice/one-packet has no effect
