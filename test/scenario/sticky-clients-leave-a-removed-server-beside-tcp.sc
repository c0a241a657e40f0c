# The default check is only for the TCP port, so nothing would tell that the server is dead for SCTP.
option drain-sessions default
option drain-protocols default
option source manifests
service aaa/tcp 10.96.0.10:3868/tcp affinity 600s
service aaa/sctp 10.96.0.10:3868/sctp affinity 600s
endpoint aaa/tcp 10.1.0.5:3868
endpoint aaa/sctp 10.1.0.5:3868
endpoint aaa/sctp 10.1.0.6:3868
pass
connect c1 10.96.0.10:3868/sctp to 10.1.0.5:3868 from alice
remove endpoint aaa/sctp 10.1.0.5:3868
run 1s
connect c2 10.96.0.10:3868/sctp to 10.1.0.6:3868 from alice
expect conn c1 open
