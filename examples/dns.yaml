# Two name servers, at one address for UDP and TCP. Servers do not need names.
apiVersion: sluice/v1
services:
  dns:
    address: 203.0.113.53
    ports: [53/udp, 53]
    servers: [192.0.2.41, 192.0.2.42]
    health-check: dns
