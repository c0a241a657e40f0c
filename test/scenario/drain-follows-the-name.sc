option source manifests
service web 203.0.113.10:80/tcp
endpoint web 10.1.0.5:80 name web1
endpoint web 10.1.0.6:80 name web2
endpoint web 10.1.0.7:80 name web3
pass
operator drain 10.1.0.5 as web1
pass

# web1 is rebuilt, and a new server then gets its address.
remove endpoint web 10.1.0.5:80
endpoint web 10.1.0.8:80 name web1
pass
endpoint web 10.1.0.5:80 name web4
pass
expect row 10.1.0.5:80 serves; journal hand 10.1.0.5 none; journal hand 10.1.0.8; journal named 10.1.0.8
expect backend 10.1.0.8 drained

# Again, while sluice is stopped.
remove endpoint web 10.1.0.8:80
endpoint web 10.1.0.9:80 name web1
restart
pass
expect journal hand 10.1.0.8 none; journal hand 10.1.0.9
operator undrain 10.1.0.9
pass
expect rs 10.1.0.9:80 weight 1; journal named 10.1.0.9 none
