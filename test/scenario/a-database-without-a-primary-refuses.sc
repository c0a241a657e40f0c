# Only the primary passes the check. While there is none, no client may reach a replica: it would stay there.
no-fault the results of checks are not repeated after a death
service db/sql 10.96.0.10:5432/tcp health-check tcp if-all-fail backup-or-refuse
endpoint db/sql 10.1.0.5:5432
endpoint db/sql 10.1.0.6:5432
pass
check 10.1.0.6:5432 of db fails
pass
check 10.1.0.5:5432 of db fails
pass
expect refused 10.96.0.10:5432/tcp; reason 10.96.0.10:5432/tcp ChecksFail
# A sorry server serves although it fails the check, unless the Service says "refuse".
endpoint db/sql 10.1.0.9:5432 slice sorry backup
pass
check 10.1.0.9:5432 of db fails
pass
expect first-line only backups serve; way default/db served
service db/sql 10.96.0.10:5432/tcp health-check tcp if-all-fail refuse
pass
expect refused 10.96.0.10:5432/tcp; reason 10.96.0.10:5432/tcp ChecksFail
# The Service's choice beats the node's.
option if-all-fail refuse
restart
pass
service db/sql 10.96.0.10:5432/tcp health-check tcp if-all-fail keep
pass
expect first-line only backups serve; way default/db served
