# Without a check that needs an answer, a server that is stopped would swallow the flows that stay.
option source manifests
option drain-protocols default
service vpn 10.96.0.10:1194/udp health-check tcp
endpoint vpn 10.1.0.5:1194
endpoint vpn 10.1.0.6:1194
service syslog 10.96.0.10:514/udp
endpoint syslog 10.1.0.5:514
endpoint syslog 10.1.0.6:514
service weak 10.96.0.10:515/udp health-check udp
endpoint weak 10.1.0.5:515
endpoint weak 10.1.0.6:515
service dns 10.96.0.10:53/udp health-check tcp
endpoint dns 10.1.0.5:53
endpoint dns 10.1.0.6:53
service spread 10.96.0.10:516/udp health-check tcp one-packet true
endpoint spread 10.1.0.5:516
endpoint spread 10.1.0.6:516
service unasked 10.96.0.10:517/udp health-check tcp drain-udp false
endpoint unasked 10.1.0.5:517
endpoint unasked 10.1.0.6:517
pass
connect call 10.96.0.10:1194/udp to 10.1.0.5:1194
operator drain 10.1.0.5
run 5s
expect rs 10.1.0.5:1194 weight 0; conn call on 10.1.0.5:1194; hook 10.1.0.5 quiet
expect rs 10.1.0.5:514 none
expect rs 10.1.0.5:515 none
expect rs 10.1.0.5:53 none
expect rs 10.1.0.5:516 none
expect rs 10.1.0.5:517 none
check 10.1.0.5:1194 of vpn fails
run 1s
expect rs 10.1.0.5:1194 none
check 10.1.0.5:1194 of vpn passes
operator undrain 10.1.0.5
pass
