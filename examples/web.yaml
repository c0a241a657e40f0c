# Three web servers at one IPv4 and one IPv6 address. Clients connect to port 80, and the servers listen on 8080.
apiVersion: sluice/v1
servers:
  web1: [192.0.2.11, 2001:db8:1::11]
  web2: [192.0.2.12, 2001:db8:1::12]
  web3: [192.0.2.13, 2001:db8:1::13]
maintenance: []  # servers named here get no new connections
services:
  web:
    address: [203.0.113.10, 2001:db8:2::10]
    ports: ["80:8080"]  # quoted, or Ansible turns a pair like 587:25 into a number
    servers: [web1, web2, web3]
