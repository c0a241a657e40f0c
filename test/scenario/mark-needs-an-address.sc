option source manifests
service web FWM:7
endpoint web 10.1.0.5:0
pass
expect vs FWM:7 none; problem needs an `address`
service web FWM:7 address 203.0.113.10
pass
expect state FWM:7 serving; address 203.0.113.10 bound guarded; problem none; refused 203.0.113.10:22/tcp

# The old address only lingers.
service web FWM:7 address 203.0.113.11
run 11s
expect address 203.0.113.10 none; address 203.0.113.11 bound guarded
