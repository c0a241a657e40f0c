# A firewall begins to drop all probes. `status` fails, but clients stay at the servers, and `why` and BGP do not change.
no-fault the results of checks are not repeated after a death
option source manifests
option if-all-fail refuse
option pair bgp
option connection-sync on
service web 10.96.0.10:80/tcp forwarding route scheduler mh
endpoint web 10.1.0.5:80
endpoint web 10.1.0.9:80 slice sorry backup
pass
expect fitness learning
run 2m
check 10.1.0.5:80 of web fails
pass
expect rs 10.1.0.9:80 weight 1; fitness fit 10.96.0.10
check 10.1.0.9:80 of web fails
run 1s
expect rs 10.1.0.5:80 weight 1; rs 10.1.0.9:80 none; first-line stopped accepting
expect way default/web served; fitness fit 10.96.0.10
