# Without --bind-mode=vrrp, naming a mark adopts nothing, even at a first start.
option source manifests
foreign vs-add FWM:7 sh
foreign rs-add FWM:7 10.9.0.1:0 3
service web FWM:7
endpoint web 10.1.0.5:0
run 70s
expect ops none; journal vs FWM:7 none; unclaimed none
remove service web
run 200s
expect vs FWM:7 sched sh; rs 10.9.0.1:0 weight 3
