sluice-prepare(8)

# NAME

sluice-prepare - size the IPVS connection table at boot

# SYNOPSIS

*sluice prepare*

# DESCRIPTION

Writes a value of *conn_tab_bits* that fits this machine's memory and kernel to _/run/modprobe.d/0-sluice.conf_. It takes effect
when any program loads the module *ip_vs*. Your own setting, in _/etc/modprobe.d_ or on the kernel's command line, wins.

It loads nothing, and changes no traffic. The chart and the package run it. If you start *sluice run* yourself as root, outside a
container, you do not need it.

A failure is only a warning, with exit code 0, so that it never keeps sluice from starting.

# OPTIONS

*-h*, *--help*
	Show a summary.

# SEE ALSO

*sluice*(8), *modprobe.d*(5)
