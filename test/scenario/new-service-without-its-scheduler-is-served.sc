# A kernel without wlc, as after a reboot: the Service is served with lc, and gets wlc once the kernel has it.
no-fault it counts the kernel's refusals
fail vs-add ENOENT 1
fail vs-set ENOENT 100000
service web/http 10.96.0.10:80/tcp scheduler wlc
endpoint web/http 10.1.0.5:8080
run 1s
expect served 10.96.0.10:80/tcp; vs 10.96.0.10:80/tcp sched lc; log 0 times connections are refused
expect first-line no scheduler wlc; first-line it is served with lc, without weights or slow start
connect a 10.96.0.10:80/tcp
# The first fallback is missing too.
fail vs-add ENOENT 2
service db/sql 10.96.0.20:5432/tcp scheduler mh
endpoint db/sql 10.1.1.5:5432
run 1s
expect served 10.96.0.20:5432/tcp; vs 10.96.0.20:5432/tcp sched rr; first-line no scheduler mh
heal
run 31s
expect vs 10.96.0.10:80/tcp sched wlc; vs 10.96.0.20:5432/tcp sched mh; problem none; conn a open
