# With VRRP the filter does not know the mark's address. A new Service is no successor, even with the same server.
no-fault it cuts connections
option source manifests
option pair vrrp
service shop FWM:7 address 203.0.113.20
endpoint shop 10.1.0.7:0
pass
connect a FWM:7
remove service shop
service mail 203.0.113.30:25/tcp
endpoint mail 10.1.0.7:25
run 30s
expect conn a open
reset a
