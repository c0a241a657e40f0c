option source manifests
option renew-idle on
service web/http 10.96.0.10:80/tcp
endpoint web/http 10.1.0.5:8080
endpoint web/http 10.1.0.6:8080
pass
connect c1 10.96.0.10:80/tcp to 10.1.0.5:8080
connect c2 10.96.0.10:80/tcp to 10.1.0.6:8080
connect gone 10.96.0.10:80/tcp to 10.1.0.5:8080
deafen gone
operator drain 10.1.0.5:8080
run 9m
expect segments 0
run 7m
expect conn gone forgotten
run 1h
expect conn c1 open; conn c2 open; hook 10.1.0.5:8080 quiet
operator undrain 10.1.0.5:8080
pass
