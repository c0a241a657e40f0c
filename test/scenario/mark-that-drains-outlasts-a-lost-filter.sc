# Only the filter knew that this mark was sluice's own, and so in nobody's way.
no-fault the limit of a deleted Service would cut its client
option source manifests
service web FWM:7 address 203.0.113.10 marks 80
endpoint web 10.1.0.5:80
pass
connect a 203.0.113.10:80/tcp
remove service web
service web 203.0.113.10:80/tcp
pass
quietly flush-filter
restart
run 30s
expect conn a open
reset a
