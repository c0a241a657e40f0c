option source manifests
service web 203.0.113.10:80/tcp
service web [2001:db8::10]:80/tcp
endpoint web 10.1.0.5:80 name web1
endpoint web [fd00::5]:80 name web1
endpoint web 10.1.0.6:80 name web2
endpoint web [fd00::6]:80 name web2
pass
operator drain 10.1.0.5 as web1
operator drain fd00::5 as web1
pass

# An undrain for one family lasts, and another file's machine with the same name stays in service.
operator undrain fd00::5
service shop 203.0.113.11:80/tcp
endpoint shop 10.2.0.5:80 name web1
pass
expect rs [fd00::5]:80 weight 1; rs 10.2.0.5:80 weight 1

# It leaves its Service, so the name has only the other machine.
remove endpoint web 10.1.0.5:80
pass
restart
pass
expect rs 10.2.0.5:80 weight 1; journal hand 10.1.0.5

# While the name has two addresses, the drain stays.
endpoint web 10.1.0.8:80 name web1
pass
expect journal hand 10.1.0.5; journal hand 10.1.0.8 none; rs 10.2.0.5:80 weight 1

# It moves once the other file has renamed its machine.
endpoint shop 10.2.0.5:80 name shop1
pass
expect journal hand 10.1.0.5 none; rs 10.1.0.8:80 weight 0
operator undrain 10.1.0.8
