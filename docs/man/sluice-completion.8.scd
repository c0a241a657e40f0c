sluice-completion(8)

# NAME

sluice-completion - print a completion script for your shell

# SYNOPSIS

*sluice completion* *bash*|*zsh*|*fish*

# DESCRIPTION

Prints a script for the shell. After *make install*, or with the Debian package, shells load it by themselves, always for the
commands and options of the installed version. To try it in bash: _source <(sluice completion bash)_.

The scripts also complete the names and addresses of Services and backends. They ask *sluice completion names* _COMMAND_ [_PREFIX_],
which reads the journal in _/run/sluice_ and the kernel's table. Names of Services need root. Other users get the
addresses of backends from the daemon, if they may use its socket.

Names of servers come from the daemon, and are left out if it does not answer in about a second. After *sluice roll*, the scripts
offer a Service, then its servers, and no names after *--*.

# SEE ALSO

*sluice*(8)
