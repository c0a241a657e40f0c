apiVersion: sluice/v1
servers:
  app1: [10.244.0.2, "fd00:244::2"]
  app2: 10.244.0.3
  app3: 10.244.0.4
maintenance: [app2]
services:
  app:
    address: [192.0.2.30, "2001:db8::30"]
    ports: [80, "443:8443"]
    servers: [app1=3, app2=2, app3=backup]
    slow-start: 30s
    health-check: tcp
    if-all-fail: refuse
  infra/dns:
    address: 192.0.2.31
    ports: 53/udp
    servers: app1
    scheduler: sh
    scheduler-flags: sh-port
    drain-udp: false
    health-check: dns://example.org?type=AAAA
    forwarding: tunnel
    tunnel-type: gue
    tunnel-port: 6080
    tunnel-checksum: remcsum
