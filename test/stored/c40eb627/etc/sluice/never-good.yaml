apiVersion: sluice/v1
services:
  unread: {address: 192.0.2.530, ports: 80, servers: 10.244.0.2}
