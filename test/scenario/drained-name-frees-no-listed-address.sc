option source manifests
service web 203.0.113.10:80/tcp
endpoint web 10.1.0.5:80 name web1
endpoint web 10.1.0.6:80 name web2
endpoint web 10.1.0.7:80 name web3
service shop 203.0.113.11:80/tcp
endpoint shop 10.1.0.7:81 name app3
pass
operator drain 10.1.0.5 as web1
operator drain 10.1.0.6 as web2
pass

# Both are renumbered in one edit, and web1 gets the address of web2.
remove endpoint web 10.1.0.5:80
endpoint web 10.1.0.6:80 name web1
endpoint web 10.1.0.8:80 name web2
pass
expect rs 10.1.0.6:80 weight 0; journal hand 10.1.0.5; journal named 10.1.0.5 none; journal named 10.1.0.6 none
operator undrain 10.1.0.5
operator undrain 10.1.0.6

# Another file has the machine under another name.
endpoint shop 10.1.0.6:81 name app1
pass
operator drain 10.1.0.7 as web3
remove endpoint web 10.1.0.7:80
endpoint web 10.1.0.9:80 name web3
pass
expect rs 10.1.0.7:81 weight 0

# The drain does not move later, when an operator may have put web3 into service.
remove endpoint shop 10.1.0.7:81
pass
expect rs 10.1.0.9:80 weight 1; journal hand 10.1.0.7
operator undrain 10.1.0.7
