# A UDP backend is deleted at once, unless its Service drains UDP.
option drain-sessions keep
option source manifests
service vpn/ike 10.96.0.10:500/udp affinity 600s drain-udp true
endpoint vpn/ike 10.1.0.5:500
endpoint vpn/ike 10.1.0.6:500
service log/in 10.96.0.10:514/udp affinity 600s
endpoint log/in 10.1.0.5:514
endpoint log/in 10.1.0.6:514
pass
connect f1 10.96.0.10:500/udp to 10.1.0.5:500 from alice
connect f2 10.96.0.10:514/udp to 10.1.0.5:514 from alice
operator drain 10.1.0.5
run 400s
expect ops rs-zero 10.1.0.5:500, rs-del 10.1.0.5:514; hook 10.1.0.5 waits
connect f3 10.96.0.10:500/udp to 10.1.0.5:500 from alice
operator undrain 10.1.0.5
