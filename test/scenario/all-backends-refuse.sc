# If all refuse, none is ejected. After 3 s clients get their refusals at once, until one backend works.
# No failure is reported meanwhile, so after two minutes it takes another one.
option second-try on
service web/http 10.96.0.10:80/tcp
endpoint web/http 10.1.0.5:8080
endpoint web/http 10.1.0.6:8080
pass
probes refused all
report 10.96.0.10:80/tcp 10.1.0.5:8080 reset
run 2900ms
expect ops none; element second-try { 10.96.0.10 . tcp . 80 }
run 200ms
expect element second-try { 10.96.0.10 . tcp . 80 } none; rs 10.1.0.5:8080 weight 1; rs 10.1.0.6:8080 weight 1; problem refuse
run 110s
expect ops none
run 10s
expect element second-try { 10.96.0.10 . tcp . 80 }; problem none
report 10.96.0.10:80/tcp 10.1.0.5:8080 reset from 10.1.9.1
run 4s
expect element second-try { 10.96.0.10 . tcp . 80 } none; problem refuse
probes accepted 10.1.0.6:8080
run 2s
expect element second-try { 10.96.0.10 . tcp . 80 }; rs 10.1.0.5:8080 weight 0
probes accepted all
run 2s
expect ops rs-raise 10.1.0.5:8080; problem none
