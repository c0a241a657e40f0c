option source manifests
service web FWM:7 address 203.0.113.10 marks 80,443
endpoint web 10.1.0.5:80
pass
connect a 203.0.113.10:80/tcp
remove service web
service web 203.0.113.10:80/tcp
run 2m
connect b 203.0.113.10:80/tcp
restart
run 2m
expect conn a open; rs 10.1.0.5:80 weight 0 on FWM:7
