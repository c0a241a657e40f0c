# Nothing would tell that the drained server has stopped: there is no default check, and datagrams blind the passive check.
option drain-sessions default
option source manifests
service sip FWM:7 address 203.0.113.10 marks 5060/udp affinity 600s
endpoint sip 10.1.0.5:0
endpoint sip 10.1.0.6:0
pass
connect c1 FWM:7 to 10.1.0.5:0 from alice
operator drain 10.1.0.5
run 5s
expect shedding on
connect c2 FWM:7 to 10.1.0.6:0 from alice
expect conn c1 open
operator undrain 10.1.0.5
# A check that needs an answer would tell.
service sip FWM:7 health-check tcp
run 5s
operator drain 10.1.0.6
run 5s
expect shedding off
connect c3 FWM:7 to 10.1.0.6:0 from alice
operator undrain 10.1.0.6
pass
