# An operator drain comes before an ejection, and the last backend is never ejected.
option second-try on
service web/http 10.96.0.10:80/tcp
endpoint web/http 10.1.0.5:8080
endpoint web/http 10.1.0.6:8080
pass
connect held 10.96.0.10:80/tcp to 10.1.0.5:8080
probes refused 10.1.0.5:8080
report 10.96.0.10:80/tcp 10.1.0.5:8080 reset
run 1s
operator drain 10.1.0.5:8080 limit 7s
run 5s
expect drain 10.1.0.5:8080 keep; backend 10.1.0.5:8080 draining; element second-try { 10.96.0.10 . tcp . 80 } none
# The undrain ends the drain and its limit, but not the ejection.
operator undrain 10.1.0.5:8080
run 5s
expect rs 10.1.0.5:8080 weight 0; drain none; journal drain 10.1.0.5:8080 none; conn held open; element second-try { 10.96.0.10 . tcp . 80 }
operator drain 10.1.0.6:8080 refused
operator drain 10.1.0.6:8080 force
pass
expect rs 10.1.0.5:8080 weight 1; rs 10.1.0.6:8080 weight 0; served 10.96.0.10:80/tcp; element second-try { 10.96.0.10 . tcp . 80 } none
operator undrain 10.1.0.6:8080
pass
expect rs 10.1.0.5:8080 weight 0; rs 10.1.0.6:8080 weight 1
probes accepted 10.1.0.5:8080
run 2s
expect ops rs-raise 10.1.0.5:8080
