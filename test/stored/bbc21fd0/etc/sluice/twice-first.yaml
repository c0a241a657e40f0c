apiVersion: sluice/v1
services:
  twice: {address: 192.0.2.51, ports: 80, servers: 10.244.0.2}
