# A director checks the servers of TCP Services that name no check, unless the second try serves them. None has to wait for it.
option source manifests
option second-try on
service nat 10.96.0.10:80/tcp
endpoint nat 10.1.0.1:80
service direct 10.96.0.11:80/tcp forwarding route
endpoint direct 10.1.0.2:80
service sticky 10.96.0.12:80/tcp affinity 600s
endpoint sticky 10.1.0.3:80
service dns 10.96.0.13:53/udp forwarding route
endpoint dns 10.1.0.4:53
service off 10.96.0.14:80/tcp forwarding route health-check none
endpoint off 10.1.0.5:80
service marked FWM:7 address 10.96.0.15 marks 80,443
endpoint marked 10.1.0.6:0
pass
expect checked 10.1.0.1:80 no; checked 10.1.0.2:80 yes; checked 10.1.0.3:80 yes; checked 10.1.0.4:53 no
expect checked 10.1.0.5:80 no; checked 10.1.0.6:0 yes; rs 10.1.0.2:80 weight 1
