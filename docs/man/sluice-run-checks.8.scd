sluice-run-checks(8)

# NAME

sluice-run-checks - run the scripts of health checks for the daemon

# SYNOPSIS

*sluice run-checks*

# DESCRIPTION

For *health-check: script://*_NAME_, this runner starts _/etc/sluice-checks/NAME ADDRESS PORT_ for each server. The daemon starts no program itself.

_sluice.service_ starts the runner as _sluice-check.service_ if that folder has files. After the first script, run
*systemctl start sluice-check*. Without systemd, start this command as root. Its restart fails no check.

# SCRIPTS

_NAME_ has up to 63 letters, digits, dots, dashes and underscores, and does not begin with a dot. Only root may own or write the
file and the folder, and neither may be a link.

A script runs as _nobody_ (user and group 65534), or as root if its name ends in *.root*. Its only variable is PATH, its directory
is _/_, and its umask is 077. Its output is discarded.

Exit status 0 passes. With 126 or 127, or if the script cannot start, the server stays as it is, and sluice tries again after about a second.
Any other status fails, as do a signal and a timeout.

The timeout counts from the script's start. Its process group then gets SIGTERM, and 2 s later SIGKILL. Children survive if
they leave that group, or if the script has exited in time.

Do not install a monitoring plug-in itself: given _ADDRESS PORT_, *check_http* asks port 80. Wrap it:

	\#!/bin/sh++
exec /usr/lib/nagios/plugins/check_pgsql -H "$1" -P "$2"

# LIMITS

- First checks begin 100 ms apart, so those of 200 servers take up to 20 s. A new server that
  fails its first one is checked again after pauses of 5, 15 and 45 s, or its interval if that is shorter.
- Scripts that need more CPU time than the machine has time out, and fail their servers.
- The time-out ends only a script that has started. While its interpreter is on a file system that hangs, each check leaves
  two waiting processes, and the servers stay as they are.
- A script that ignores SIGTERM can overlap its next run by 2 s.
- Before *sluice drain* and *roll* take a server out, they run the script for the others. For a user outside the group root, they send
  only a SYN. *drain* waits for about 5 s.

# FILES

_/run/sluice-check.sock_
	The runner's socket, for the user and the group root.

# EXIT STATUS

*1*: it cannot listen, or another runner runs. *2*: wrong usage.

# SEE ALSO

*sluice*(8), *sluice-take-over*(8), *docs/health-checks.md*
