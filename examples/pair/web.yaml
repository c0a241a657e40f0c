# /etc/sluice/web.yaml of both directors: see docs/new-pair.md.
apiVersion: sluice/v1
servers:
  web1: 192.0.2.11
  web2: 192.0.2.12
maintenance: []  # servers named here get no new connections
services:
  web:
    address: 203.0.113.10  # keepalived.conf must list it too
    ports: 80
    servers: [web1, web2]
    health-check: /healthz
