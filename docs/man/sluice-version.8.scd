sluice-version(8)

# NAME

sluice-version - print the version

# SYNOPSIS

*sluice version* [_OPTIONS_]

# OPTIONS

*-o*, *--output* _FORMAT_
	*text*, or *json* for scripts.

# SEE ALSO

*sluice*(8)
