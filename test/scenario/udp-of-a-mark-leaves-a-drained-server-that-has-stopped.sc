# Only a deletion moves the flows of a mark, which count as inactive. A sender that keeps its port would stay for ever.
option source manifests
option drain-sessions keep
service web FWM:7 address 203.0.113.10 health-check tcp affinity 600s
endpoint web 10.1.0.5:0
pass
connect held FWM:7 to 10.1.0.5:0 from alice
connect flow FWM:7 to 10.1.0.5:0 from alice
close flow
endpoint web 10.1.0.6:0
pass
operator drain 10.1.0.5
run 5s
check 10.1.0.5:0 of web fails
run 10s
expect conn held open
close held
run 10s
expect rs 10.1.0.5:0 none
