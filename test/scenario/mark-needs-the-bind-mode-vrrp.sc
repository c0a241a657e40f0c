option source manifests
service web FWM:7
endpoint web 10.1.0.5:0
endpoint web 10.1.0.6:0
service rest 203.0.113.10:0/tcp affinity 600s
endpoint rest 10.1.0.7:0
pass
expect vs FWM:7 none; vs 203.0.113.10:0/tcp none; address 203.0.113.10 none; problem needs --bind-mode=vrrp
