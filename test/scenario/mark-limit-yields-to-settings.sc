# The default replaces no failed-drain-limit, and prolongs no drain-limit. Port 0 has one protocol, and needs none.
option pair vrrp
foreign node-ip-add 203.0.113.10
service none FWM:7 address 203.0.113.10 health-check tcp failed-drain-limit none
service long FWM:8 address 203.0.113.10 health-check tcp failed-drain-limit 2m
service short FWM:9 address 203.0.113.10 health-check tcp drain-limit 10s
service all 203.0.113.10:0/tcp affinity 600s health-check tcp
endpoint none 10.1.0.1:0
endpoint none 10.1.0.2:0
endpoint long 10.2.0.1:0
endpoint long 10.2.0.2:0
endpoint short 10.3.0.1:0
endpoint short 10.3.0.2:0
endpoint all 10.4.0.1:0
endpoint all 10.4.0.2:0
pass
connect none FWM:7 to 10.1.0.1:0
connect long FWM:8 to 10.2.0.1:0
connect short FWM:9 to 10.3.0.1:0
connect all 203.0.113.10:0/tcp to 10.4.0.1:0
check 10.1.0.1:0 of none fails
check 10.2.0.1:0 of long fails
check 10.3.0.1:0 of short fails
check 10.4.0.1:0 of all fails
run 12s
expect cut short
run 100s
expect conn long open
run 10s
expect cut long; conn none open; conn all open
check 10.1.0.1:0 of none passes
check 10.2.0.1:0 of long passes
check 10.3.0.1:0 of short passes
check 10.4.0.1:0 of all passes
