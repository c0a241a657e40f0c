option source manifests
service web 203.0.113.10:80/tcp
endpoint web 10.1.0.5:80 name web1
endpoint web 10.1.0.6:80 name web2
endpoint web 10.1.0.7:80 name web3
pass
operator drain 10.1.0.5 as web1
operator drain 10.1.0.6 as web2
pass
endpoint web 10.1.0.5:80 name web2
endpoint web 10.1.0.6:80 name web1
pass
operator undrain 10.1.0.6
endpoint web 10.1.0.8:80 name web4
pass
expect rs 10.1.0.5:80 weight 0; rs 10.1.0.6:80 weight 1
operator undrain 10.1.0.5
