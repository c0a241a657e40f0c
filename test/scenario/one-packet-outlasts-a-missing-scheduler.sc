no-fault it counts the kernel's refusals
fail vs-add ENOENT 1
fail vs-set ENOENT 100000
service logs/udp 10.96.0.10:514/udp scheduler wrr one-packet true
endpoint logs/udp 10.1.0.5:514
run 1s
expect vs 10.96.0.10:514/udp sched rr one-packet true
heal
run 31s
expect vs 10.96.0.10:514/udp sched wrr one-packet true
