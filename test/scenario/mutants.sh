#!/bin/sh
# mutants.sh BUILD: puts one bug at a time into a copy of the code that judges backends. A scenario has to find it.
set -u
tree=$(cd "$(dirname "$0")/../.." && pwd) build=$1
w=$(mktemp -d)
trap 'rm -rf "$w"' EXIT
passed=0 failed=0
no() { echo "FAIL $*"; failed=$((failed + 1)); }
mkdir "$w/scenarios"
grep -lE '^(option second-try on|check )' "$tree"/test/scenario/*.sc | xargs cp -t "$w/scenarios"
libraries=
for library in test/scenario/libplay test/fake/libfake src/reconcile/libreconcile src/kernel/libkernel src/store/libstore \
	src/core/libcore src/base/libbase; do
	libraries="$libraries $build/$library.a"
done

play() { # FILE: its definitions come before those of the libraries
	# shellcheck disable=SC2086
	${CC:-cc} -std=gnu11 -D_GNU_SOURCE -w -I"$tree/src" -o "$w/scenario" "$1" "$build"/test/scenario/scenario.p/*.o \
		-Wl,--start-group $libraries -Wl,--end-group -lmnl || return 2
	timeout 120 "$w/scenario" "$w/scenarios" >"$w/said" 2>&1 || return 1
}

mutant() { # NAME FILE SED
	file=$(find "$tree/src" -path "*/$2")
	sed "$3" "$file" >"$w/mutant.c"
	if cmp -s "$file" "$w/mutant.c"; then no "$1: nothing was changed in $2"; return; fi
	play "$w/mutant.c"
	case $? in
	0) no "$1: lives" ;;
	2) no "$1: does not build" ;;
	*) echo "ok $1: $(sed -n 's|^FAIL .*/||p' "$w/said" | head -n 1)"; passed=$((passed + 1)) ;;
	esac
}

play "$tree/src/core/health/judge.c" || { cat "$w/said"; echo "0 passed, 1 failed"; exit 1; }
mutant "needs no control" judge.c 's/ && has_control(j, s, &controls)//'
mutant "gives other clients no time" judge.c 's/ && others_had_time(j, s)//'
mutant "needs no failed probe" judge.c 's/!s->convicted && fails && has_control/!s->convicted \&\& has_control/'
mutant "takes a local pod for a control" judge.c 's/ && other->node != j->suspects->here);/);/'
mutant "ignores a client's success elsewhere" judge.c 's/if (.* is_since(w->served_elsewhere,.*/if (0)/'
mutant "takes a masqueraded client for a control" judge.c 's/!w->masqueraded && //'
mutant "takes a policy's refusal for firm" judge.c 's/(s->probes_tell && answer/(answer/'
mutant "believes a client that fails everywhere" judge.c 's/ && !mono_set(w->failed_elsewhere))/)/'
mutant "forgets that the probe has worked" judge.c 's/if (s->probe_has_worked || answer/if (answer/'
mutant "takes one lost probe for silence" judge.c 's/return s->missed > probes || /return s->missed > 1 || /'
mutant "holds no trial" judge.c 's/^\t\tv->on_trial = !out;//'
mutant "holds trials at a fixed rate" judge.c '/s->trials++;/d'
mutant "ends the first trial at once" judge.c 's/else if (!waits || /else if (1 || /'
mutant "keeps a trial for ever" judge.c '/^static void watch_trial/,/^}/s/suspect_acquit(s);/;/'
mutant "takes a pause for death" judge.c 's/s->firm || is_firm(s)/1/'
mutant "takes a node's pause for death" judge.c 's/s->firm = s->firm || (s->probed_at/s->firm = 1 || (s->probed_at/'
mutant "never gives up a silent backend" judge.c 's/s->failed_at.ms - s->accused_at.ms >= .*/0 ||/'
mutant "never gives up one that was probed" judge.c 's/(s->probe_has_worked && s->missed >= FIRM_PROBES)/0/'
mutant "takes no precautions" judge.c 's/^\t\ttake_precautions(j, s);/;/'
mutant "takes precautions without a control" judge.c 's/if (controls.accepts && s->sign != SIGN_RESET)/if (1)/'
mutant "leaves out a sibling that serves" judge.c 's/ && !is_since(other->served_at, s->round_at) &&/ \&\&/'
mutant "holds refusals back for ever" judge.c 's/s->all_refuse = fails/s->all_refuse = 0/'
mutant "ejects a node for one-way datagrams" judge.c 's/node->one_way = one_way/node->one_way = 0/'
mutant "ignores a success" suspects.c '/^static void note_served/,/^}/{/suspect_acquit(server);/d}'
mutant "believes a blocked client again" suspects.c '/excuse_witnesses(server);/d'
mutant "accuses a backend that has just served" suspects.c 's/<= REPORT_SERVED_MS)/< 0)/'
mutant "does not back off" suspects.c 's/? 2 \* s->rest_ms/? s->rest_ms/'
mutant "lets a new client wait" suspects.c 's/return is_new || !rests;/return !rests;/'
mutant "counts a probe that was not sent" suspects.c '/s->missed -= s->missed > 0;/d'
mutant "trusts a port that has closed" suspects.c 's/node_ports_doubt(.*/;/'
mutant "trusts a port that never answered" node_ports.c 's/port && port->answered ?/port ?/'
mutant "writes no verdict for a new Service" detectors.c 's/if (d->suspects.n_verdicts || /if (/'
mutant "trusts a probe that a client has refuted" suspects.c 's/server->probe_has_worked = false;/;/'
mutant "ejects another pod" ejections.c 's/own->uid != e->uid/0/'
mutant "asks no pod of a silent node" ejections.c 's/add_sample(node, rs);/;/'
mutant "keeps a node without backends" ejections.c 's/^\t\trelease_empty_nodes(d);/;/'
mutant "moves sticky clients in a pause" weight.c 's/ejected_counts(ejected, vs->sticky)/ejected->cause/'
mutant "calls the backups in a pause" weight.c 's/(others.may_pause && !others.all_fail)/0/'
mutant "lets stand-ins that fail serve" weight.c 's/ && !(want->stand_in && weights->near_only)//'
mutant "moves flows in a pause" plan/plan.c 's/(ejected->firm || /(1 || /'
mutant "drops outside clients in a pause" locality.c 's/f->sticky || leaves/f->sticky/'
mutant "opens no zone for a failed check" locality.c 's/if (verdict->check || /if (/'
echo "$passed passed, $failed failed"
[ "$failed" = 0 ]
