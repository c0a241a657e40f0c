apiVersion: sluice/v1
services:
  web: {address: 192.0.2.10, ports: 80:8080/tcp, servers: 10.244.0.2}
