sluice-undrain(8)

# NAME

sluice-undrain - put a drained backend back into service

# SYNOPSIS

*sluice undrain* _ADDR_[:_PORT_]... [_OPTIONS_]

# DESCRIPTION

Ends what *sluice-drain*(8) began. If the cluster wants the backend in service, its weight goes up again, and its open connections
continue. If not, it goes on draining like any other backend.

_ADDR_ without a port ends all operator drains of that address. If the whole address was drained, you cannot undrain a single port.
*sluice-drains*(8) lists the operator drains. If one of several addresses has none, the others are still undrained.

# OPTIONS

*--service* _NAMESPACE/NAME_
	Only the drain for this Service.

*--run-dir* _DIR_
	Run directory of the daemon to talk to (default _/run/sluice_).

*-h*, *--help*
	Show a summary.

# EXIT STATUS

*0*  done++
*1*  an address has no operator drain, or sluice does not run++
*2*  wrong usage

# SEE ALSO

*sluice*(8), *sluice-drain*(8)
