option source manifests
service web 203.0.113.10:80/tcp
endpoint web 10.1.0.5:80 name web1
endpoint web 10.1.0.6:80 name web2
endpoint web 10.1.0.7:80 name web3
pass
operator drain 10.1.0.5
operator drain 10.1.0.6
operator drain 10.1.0.6 as web2
pass
endpoint web 10.1.0.8:80 name web1
endpoint web 10.1.0.5:80 name web4
endpoint web 10.1.0.9:80 name web2
remove endpoint web 10.1.0.6:80
pass
endpoint web 10.1.0.6:80 name web5
pass
expect rs 10.1.0.8:80 weight 1; rs 10.1.0.5:80 weight 0
expect journal hand 10.1.0.9; rs 10.1.0.6:80 weight 0; journal named 10.1.0.6 none
operator undrain 10.1.0.5
operator undrain 10.1.0.6
operator undrain 10.1.0.9
