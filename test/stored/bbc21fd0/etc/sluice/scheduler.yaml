apiVersion: sluice/v1
services:
  typo: {address: 192.0.2.50, ports: 80, servers: 10.244.0.2, scheduler: lcc}
