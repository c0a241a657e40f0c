# A silent backend keeps its weight for some seconds if clients are sticky. Status must not say OK meanwhile.
option second-try on
no-fault it looks at a moment between two verdicts
service shop/http 10.96.0.11:80/tcp affinity 600s
endpoint shop/http 10.1.1.5:8080
endpoint shop/http 10.1.1.6:8080
pass
probes lost 10.1.1.5
report 10.96.0.11:80/tcp 10.1.1.5:8080
run 5s
expect rs 10.1.1.5:8080 weight 1; first-line because clients are sticky; row 10.1.1.5:8080 failing; ejected 10.1.1.5:8080 none
expect step default/shop keeps its weight for now
run 6s
report 10.96.0.11:80/tcp 10.1.1.5:8080 from 10.9.0.7
run 2s
expect rs 10.1.1.5:8080 weight 0; first-line 1 of 2 backends fails; row 10.1.1.5:8080 gets no new connections
probes accepted all
run 5s
expect problem none; row 10.1.1.5:8080 serves
