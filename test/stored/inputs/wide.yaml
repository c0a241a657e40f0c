apiVersion: sluice/v1
services:
  voice:
    address: [192.0.2.40, "2001:db8::40"]
    firewall-mark: 7
    ports: [5060, 10000-20000/udp]
    persistence: 5m
    servers: [10.244.0.2, "fd00:244::2"]
  site-mark:
    address: 192.0.2.41
    firewall-mark: 8
    servers: 10.244.0.2
    forwarding: route
  all-ports:
    address: 192.0.2.42
    ports: all
    persistence: 1m
    servers: 10.244.0.2
    drain-until: empty
    health-check: script://db
  syslog:
    address: 192.0.2.43
    ports: 514/udp
    servers: 10.244.0.2
    forwarding: route
    one-packet: true
    health-check: udp:///ping%00
    health-check-bytes: '%0a%01'
