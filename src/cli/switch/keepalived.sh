# What director-switch and keepalived-cover share: how to find the running keepalived, and what it has loaded.
# shellcheck shell=sh
PREFIX=${0%/share/sluice/*}
STATE=/run/sluice-switch
export PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin LC_ALL=C
umask 077 # keepalived.conf may have passwords
mkdir -p $STATE

sluice() { "$PREFIX/bin/sluice" "$@"; }
sluice_runs() { systemctl is-active --quiet sluice; }
unit_property() { systemctl show --property "$1" --value keepalived; }
selinux_enforces() { grep -qsx 1 /sys/fs/selinux/enforce; }
# shellcheck disable=SC3013 # every sh of Linux has it
same_file() { [ "$1" -ef "$2" ]; }

# A lost terminal must not end a switch.
say() {
	if [ -t 1 ]; then
		printf '%s\n' "$*" | fold -s -w 79 || true
	else
		printf '%s\n' "$*" 2>/dev/null || true
	fi
}

die() {
	say "sluice: $*" >&2
	exit 1
}

refuse() { die "$*. Nothing was changed"; }

# await COMMAND...: until it succeeds, for about 30 s.
await() {
	tries=300
	until "$@"; do
		tries=$((tries - 1))
		[ $tries != 0 ] || return 1
		sleep 0.1
	done
}

# Sets main, and loaded: keepalived's copy of the text that it has read. Its children read that, also when they are respawned.
find_keepalived() {
	main=${MAINPID:-$(unit_property MainPID 2>/dev/null || true)}
	[ "${main:-0}" != 0 ] || refuse "keepalived.service does not run: start it, or see $(page switch-by-hand)"
	loaded=$(find "/proc/$main/fd" -lname '*/consolidated_configuration*' -print -quit)
	[ -n "$loaded" ] ||
		refuse "this keepalived does not show what it has loaded, as before version 2.2.0, or with" \
			"tmp_config_directory: see $(page switch-by-hand)"
}

page() { echo "$PREFIX/share/doc/sluice/docs/$1.md"; }

# Sets checker.
find_checker() {
	pids=$(find /run /run/keepalived -maxdepth 1 -name 'checkers*.pid' -exec cat {} + 2>/dev/null || true)
	for checker in $pids; do
		if grep -qsx "PPid:.$main" "/proc/$checker/status"; then
			return 0
		fi
	done
	return 1
}

# has_option LETTER NAME: of keepalived's command line, where letters may be joined.
has_option() { grep -zqE "^(-[aBCdDeGIlLmnPRTVxX]*$1|--$2\$)" "/proc/$main/cmdline"; }

# has SETTINGS KEYWORDS: the lines of `sluice switch-step settings`, and a regular expression.
has() { printf '%s\n' "$1" 2>/dev/null | grep -aqE "^($2)( |\$)"; }

needs_idle_checker() { has "$1" lvs_flush || ! has "$1" 'vrrp_instance|static_\w+'; }

# has_servers FILE: unlike the parser, this also finds those in macros. To miss one would cut its connections.
has_servers() { grep -aqE '^[^#!]*\<real_server\s+["$:[:xdigit:]]' "$1"; }

balances() { has_servers "$loaded"; }
