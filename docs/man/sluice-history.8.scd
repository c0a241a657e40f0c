sluice-history(8)

# NAME

sluice-history - show the last changes of Services, and what caused them

# SYNOPSIS

*sluice history* [_OPTIONS_] [[_NAMESPACE_/]_NAME_|_ADDR_[:_PORT_]]

# DESCRIPTION

Shows the last changes of a Service, the newest first: its objects in the cluster or in files, health checks, operator drains, and what
sluice did in the kernel. It also shows when sluice was stopped and started in between. Times are in UTC, as in the log.

Without a name, it shows the latest 50 changes of all Services.

*problem:* and *problem over:* are the begin and the end of a problem that *sluice-status*(8) names, also of the node or the API server. sluice
checks a Service when it changes, and the node once in each sync period (30 s) and whenever it is asked for its status. After 20 new
problems at once, it notes one in 1.5 seconds.

The last 32 changes of each Service are kept, and 10,000 in all, also over a restart or an upgrade of sluice. Operations of one kind that
follow each other within a second are one change.

If sluice does not run, the command shows what it had saved. A crash of sluice loses the changes of the last 3 seconds, and more if there were over 10,000 changes in the minutes before. A reboot
of the node loses all, because _/run_ is in memory.

# OPTIONS

*-n*, *--namespace* _NAMESPACE_
	Only Services in this namespace.

*-o*, *--output* _FORMAT_
	*table*, or *json* for scripts.

# JSON

*records*: list of {time, ageSeconds, text, originTime}; originTime is the control plane's time of the change that caused it, or
null. Without a name, a record about a Service also has *service*.++
*version*.

# SEE ALSO

*sluice*(8), *sluice-status*(8), *sluice-why*(8)
