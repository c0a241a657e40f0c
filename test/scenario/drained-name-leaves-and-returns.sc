option source manifests
service web 203.0.113.10:80/tcp
endpoint web 10.1.0.5:80 name web1
endpoint web 10.1.0.6:80 name web2
endpoint web 10.1.0.7:80 name web3
pass
operator drain 10.1.0.5 as web1 limit 1h
pass

# A server that is renamed stays drained.
endpoint web 10.1.0.5:80 name one
pass
expect rs 10.1.0.5:80 weight 0

# One that leaves the files is drained again when it returns.
remove endpoint web 10.1.0.5:80
run 10s
endpoint web 10.1.0.8:80 name web1
pass
expect journal hand 10.1.0.8

# The old address keeps the limit for its connections.
expect journal hand 10.1.0.5; journal named 10.1.0.5 none
operator undrain 10.1.0.8
operator undrain 10.1.0.5
