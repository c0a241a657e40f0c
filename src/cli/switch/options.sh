# A part of director-switch: the options of the daemon.
# shellcheck shell=sh disable=SC2034,SC2086 # director-switch reads the variables; the names of its own files have no blanks
DEFAULTS=/etc/default/sluice
UNEDITED='--manifests /etc/sluice'

# read_options FILE: sets the variables of unit_options.h.
read_options() {
	{
		read -r options
		read -r given
		read -r manifests
		read -r run_dir
		read -r bind_mode
		read -r tracking
		read -r masquerade_all
		read -r mistake
	} <"$1"
}

# use_options FILE: an environment file.
use_options() {
	sluice switch-step options "$1" >$WORK/options || refuse "sluice cannot read its options"
	read_options $WORK/options
}

# assume_options WORDS: as if $DEFAULTS had them.
assume_options() {
	echo "SLUICE_OPTIONS=\"$1\"" >$WORK/defaults
	use_options $WORK/defaults
}

use_configured_options() {
	use_options $DEFAULTS
	[ -n "$options" ] || assume_options "$UNEDITED"
	[ -z "$mistake" ] || manifests=${manifests:-${UNEDITED#* }} # a hand-back has to be possible even then
	[ -n "$manifests" ] || refuse "SLUICE_OPTIONS in $DEFAULTS has no --manifests: add \"$UNEDITED\""
}

# The daemon may have started before the last edit of $DEFAULTS, or with a drop-in. Without a daemon, this changes nothing.
# If it fails, the configured options apply.
use_running_options() {
	daemon=$(systemctl show --property MainPID --value sluice)
	[ "${daemon:-0}" != 0 ] || return 0
	if sluice switch-step running-options "/proc/$daemon/cmdline" >$WORK/options 2>/dev/null; then
		read_options $WORK/options
		[ -n "$mistake" ] || [ -z "$manifests" ] || return 0
	fi
	use_configured_options
	return 1
}

is_given() { case " $given " in *" $1 "*) ;; *) false ;; esac; }

# with_options WORDS ARGUMENT...: runs sluice with the arguments, then the daemon's options, then those words.
with_options() {
	more=$1
	shift
	printf '%s\n' "$options $more" | xargs "$PREFIX/bin/sluice" "$@"
}
