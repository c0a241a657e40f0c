sluice-take-over(8)

# NAME

sluice-take-over - move this director's virtual servers from keepalived to sluice

# SYNOPSIS

*sluice take-over* [*--dry-run*] [*--connection-sync* _DEVICE_[:_ID_]] [*--force*]

# DESCRIPTION

Switches one director without cutting a connection. keepalived still does VRRP, and keeps its state. _keepalived.conf_ is not edited.
It needs root, and keepalived 2.2.0 or later as _keepalived.service_. *docs/directors.md* is the guide. For a cluster, use
*kubectl sluice take-over*.

. It exports the table to _/etc/sluice/lvs.yaml_, as *sluice-export*(8) does. If that directory has files, it uses those.
. It writes the exported options to _/etc/default/sluice_, unless you have edited them.
. It enables and starts sluice, and waits until all Services are applied.
. It adds a drop-in to _keepalived.service_, and reloads that. keepalived logs that its checker died.

If a step fails, the switch is undone, and the files stay. From these steps on, it ignores Ctrl-C. If it is killed, run it again.

Also run it if *sluice status* reports *KeepalivedBalancesToo*, even if you once switched by hand.

# ACCEPTING A LOSS

If the export loses something, the command saves it as _/etc/sluice/lvs.new_, unless that exists, and stops. Edit the file, rename it
to _lvs.yaml_, and run the command again.

# SCRIPTS

For each virtual server with *MISC_CHECK*, it writes a wrapper _/etc/sluice-checks/ADDRESS-PORT-PROTOCOL.root_, with mode 700.
That runs the old program with the old arguments and user, but without the variables of keepalived's unit. Before the switch, it runs the
wrappers, and compares their verdicts with keepalived's. A dry run only names them. No wrapper is ever overwritten or removed.

If the commands differ only by the server's address or port, servers that you add later work too. If all had the same port,
a new one needs that port. Otherwise add a line for each. *Unlike with keepalived, the statuses 126 and 127 fail no server.*
With *misc_dynamic*, the statuses 1, 2 and 128 to 159 fail, and none sets a weight. These are losses:

- a program that is missing or has no *#!* line, or one that root would run and another user can replace
- a backslash in *misc_path*, which versions of keepalived read differently
- a second check of the same server, and a weight that the script has set

# THE DROP-IN

For the moment of each start and reload of keepalived, _/etc/systemd/system/keepalived.service.d/sluice.conf_ mounts the output of
*sluice export --vrrp-only* over _keepalived.conf_. Edits of VRRP work as before, also in included files. Edits of virtual servers do nothing.
As keepalived does, sluice skips included files that are executable.

If an edit adds or removes a server, or gives it weight 0, and sluice's files lack that edit, the reload logs a warning. So do this
command and *sluice status*, whose exit status stays 0. *--force* accepts the difference. Other settings are not compared, nor are
deleted or emptied virtual servers. Once both files agree, reload keepalived: otherwise the warning returns if you later undo that
edit only in sluice's file.

- In that moment, a program that writes the file gets an error, and one that reads it sees no virtual servers.
- A bare *kill -HUP* loads the whole file. *sluice status* reports that, and *systemctl reload keepalived* repairs it.
- If sluice cannot filter the file, as with a macro or a missing brace, a reload fails and changes nothing. A start loads the whole file.
- While sluice is both stopped and disabled, or deleted, keepalived loads the whole file.

Once the file has neither virtual servers nor *lvs_sync_daemon*, this command removes the drop-in. Removing the package runs
*sluice hand-back*. If that refuses while sluice and keepalived run, the removal fails. With either stopped, it removes the
drop-in, and goes on.

# REFUSALS

In these cases it changes nothing. *docs/switch-by-hand.md* has another way.

- keepalived runs with *--dont-respawn* or *--vrrp*, without root, or in another network namespace. Or its checker has no PID file in _/run_.
- Its file has a relative path, macros like *~SEQ*, *reload_time_file*, *net_namespace* or *tmp_config_directory*.
- It has *reload_check_config*, and the file fails that check or has no VRRP.
- Its unit has its own *ExecReload*, or a *Type* other than *notify* and *forking*.
- The machine forbids mounts, or does not share them with a unit that has *PrivateTmp* or the like. Both occur in containers.
- sudo or doas has started it for a user who can write keepalived's files, or a folder on the path of an *include*.
  Use a login of root.
- keepalived marks the packets of a *virtual_server_group* itself (*nftables_ipvs*). Nothing would load those rules after a boot.
  Remove that setting, and restart keepalived.
- _sluice.service_ is not installed, the plan fails, or another take-over or hand-back runs.

It also refuses these risks, unless you add *--force*:

- _keepalived.conf_ differs from what keepalived has loaded. The reload would apply that edit. An *include* with a condition (*@*) can look like one.
- Files in _/etc/sluice_ have other servers than keepalived, or a check that disagrees with the table. Or keepalived's virtual servers
  have changed since this command exported them. In a file of your own, it compares no other settings.
- One of keepalived's virtual servers is missing there. It would stay without checks until the next boot.
- An exported option is missing from your _/etc/default/sluice_.
- The doctor finds a problem, the files have a warning, or the plan cuts connections.
- SELinux is enforcing, which has not been tested, or the machine is a Kubernetes node.

If sluice runs already, its files count as right. The command then writes no wrapper, and looks only for missing virtual servers
and options, and for checks that cannot run.

# OPTIONS

*--dry-run*
	Change nothing. Show the file, the options, the doctor's findings, the plan, and last what is lost or changes.

*--connection-sync* _DEVICE_[:_ID_]
	Add this option of *sluice-run*(8). If keepalived syncs already, its device and ID stay, because the other director uses them.

*--force*
	Accept the risks above.

# FILES

_/usr/share/sluice/director-switch_ is the script behind this command, and _keepalived-cover_ beside it runs in keepalived's unit.
_/var/lib/sluice-trial_ lists keepalived's servers, for the warning about edits.

# EXIT STATUS

*0*: sluice has the virtual servers, or the dry run has found no obstacle. *1*: refused or failed. *2*: wrong usage.

# SEE ALSO

*sluice*(8), *sluice-hand-back*(8), *sluice-export*(8)
