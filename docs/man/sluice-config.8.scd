sluice-config(8)

# NAME

sluice-config - show the options that sluice run would use, and where each value comes from

# SYNOPSIS

*sluice config* [*--config* _FILE_] [_OPTIONS_]

# DESCRIPTION

Takes the options of *sluice-run*(8), checks them and the file given with *--config*, and prints each option with its value and its
origin: _flag_, a line of the file, or _default_. Warnings name everything that has no effect.

On a terminal and without options, it shows those of the running sluice, if there is one; that needs root. It reads that sluice's
*--config* file again, so after an edit you see what a restart would use. If that file cannot be read here, the next paragraph applies.

Otherwise it needs neither a running sluice nor root. If a sluice runs with other options, the table is followed, on standard error,
by the command that shows those.

# OPTIONS

All of *sluice-run*(8), and

*-o*, *--output* _FORMAT_
	*table*, or *json* for scripts.

# EXIT STATUS

*0*  done++
*2*  an option or the file is wrong; the message says which option, or where in the file

# JSON

A list of {option, value, from, key}. value is a boolean, a number, a string or null; from is "flag", "default" or "FILE:LINE"; key
is null if kube-proxy's file has no key for the option. If no *--proxy-mode* was given, the table shows none, and JSON has "ipvs" from
"default". That value does not turn on *--bind-load-balancers*.

# EXAMPLES

Show what sluice would do with the configuration of the cluster's kube-proxy:

	kubectl -n kube-system get configmap kube-proxy -o jsonpath='{.data.config\\.conf}' >kube-proxy.conf++
sluice config --config kube-proxy.conf

# SEE ALSO

*sluice*(8), *sluice-run*(8)
