#!/bin/sh
# mutants.sh BUILD: puts one bug at a time into a copy of the code that judges backends. A scenario has to find it.
# mutants.sh --apply-only: only checks that each edit still changes its file.
set -u
tree=$(cd "$(dirname "$0")/../.." && pwd) build=$1
w=$(mktemp -d)
trap 'rm -rf "$w"' EXIT
passed=0 failed=0
no() { echo "FAIL $*"; failed=$((failed + 1)); }
mkdir "$w/scenarios"
grep -lE '^(option second-try on|option drain-sessions keep|check )' "$tree"/test/scenario/*.sc | xargs cp -t "$w/scenarios"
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
	if [ ! -s "$w/mutant.c" ] || cmp -s "$file" "$w/mutant.c"; then no "$1: nothing was changed in $2"; return; fi
	if [ "$build" = --apply-only ]; then passed=$((passed + 1)); return; fi
	play "$w/mutant.c"
	case $? in
	0) no "$1: lives" ;;
	2) no "$1: does not build" ;;
	*) echo "ok $1: $(sed -n 's|^FAIL .*/||p' "$w/said" | head -n 1)"; passed=$((passed + 1)) ;;
	esac
}

if [ "$build" != --apply-only ] && ! play "$tree/src/core/health/tcp_health.c"; then
	cat "$w/said"
	echo "0 passed, 1 failed"
	exit 1
fi
mutant "needs no proof" outage.c 's/PROOF_IGNORED : PROOF_NONE/PROOF_IGNORED : PROOF_FULL/'
mutant "needs no failed probe" tcp_health.c 's/if (!probes_fail(o, &b->probes, SILENT_PROBES))/if (0)/'
mutant "gives other clients no time" tcp_health.c 's/ || b->outage.sign == SIGN_RESET ||$/ || 1 ||/'
mutant "compares with a local pod" tcp_health.c 's/if (sibling->base.id.node != o->here)/if (1)/'
mutant "compares with no sibling" outage.c 's/if (known->reach == REACH_REMOTE_SIBLING)/if (0)/'
mutant "expects a policy before a local pod" tcp_health.c 's/ || b->base.id.node == o->here//'
mutant "takes a lost route for a policy" tcp_health.c 's/ || b->probes.answer == ANSWER_NO_ROUTE//'
mutant "ignores a client's success elsewhere" outage.c 's/ || known->served_elsewhere//'
mutant "forgets that the probe has worked" tcp_health.c 's/= still_admits || /= /'
mutant "does not help two replicas" outage.c 's/return PROOF_MASQUERADED/return PROOF_NONE/'
mutant "takes one lost probe for silence" tcp_health.c 's/return probes->missed > n /return probes->missed > 1 /'
mutant "holds no trial" tcp_health.c 's/.on_trial = b->state == HALF_OPEN/.on_trial = 0/'
mutant "holds trials at a fixed rate" outage.c 's/ms \*= 2;/;/'
mutant "ends the first trial at once" tcp_health.c 's/!is_forgiven(b, report->sign)/1/'
mutant "keeps a trial for ever" tcp_health.c 's/return outliers_elapsed(o, b->outage.last.*/return 0;/'
mutant "takes a pause for death" outage.c 's/return AT_ONCE;/return AFTER_FIRM_MS;/'
mutant "never gives up a silent backend" outage.c 's/>= FIRM_MS - REPORT_DELAY_MS/< -99/'
mutant "skips no sibling" tcp_health.c 's/handle(o, sibling, FAILS_ALIKE)//'
mutant "skips siblings although none accepts" tcp_health.c 's/ && known.reach == REACH_REMOTE_SIBLING)/)/'
mutant "skips a sibling that fails differently" tcp_health.c 's/(sibling->probes.answer == ANSWER_REFUSED) == .*/1)/'
mutant "probes all siblings again" tcp_health.c 's/? SIBLINGS_AGAIN :/? SIBLINGS :/'
mutant "ignores a success" tcp_health.c '/^void tcp_health_success/,/^}/{/handle(/d}'
mutant "believes a blocked client again" tcp_health.c 's/client->state == CLIENT_BLOCKED/0/'
mutant "suspects a backend that has just served" tcp_health.c 's/success_may_be_unreported(b->served_at, o->now)/0/'
mutant "counts a probe that was not sent" tcp_health.c 's/b->probes.missed--//'
mutant "trusts a probe that a client has refuted" tcp_health.c '/^void tcp_health_success/,/^}/s/b->admits_probes = false//'
mutant "trusts a masqueraded client's success" failed_clients.c 's/ && !success->masqueraded//'
mutant "does not back off" failed_clients.c 's/client->backoff_ms \*= 2//'
mutant "lets a new client wait" failed_clients.c 's/report->masqueraded ?/1 ?/'
mutant "takes a node's pause for death" node_health.c 's/n->missed >= FIRM_PROBES/1/'
mutant "ejects a node for one-way datagrams" node_health.c 's/n->one_way = one_way/n->one_way = 0/'
mutant "trusts a port that has closed" node_health.c '/^void node_health_success/,/^}/s/DOUBT/SUCCESS/'
mutant "trusts a port that never answered" node_health.c '/case UNKNOWN:/{n;d}'
mutant "asks no pod of a silent node" node_health.c 's/(void)o->prober->probe(.*/;/'
mutant "keeps a node without backends" node_health.c 's/if (!n->n_pods)/if (0)/'
mutant "ignores a reply" samples.c 's/if (sample)$/if (0)/'
mutant "cuts without the source's word" liveness.c 's/ || !mono_set(s->limit_from)//'
mutant "forgets the silence at the withdrawal" liveness.c '/^void liveness_hurry/,/^}/s/l->state > LIVENESS_ALIVE/0/'
mutant "forgets the silence of a backend that returns" liveness.c 's/ || mono_set(liveness_silent_since(l));/;/'
mutant "tests idle clients in a pause" plan/plan.c 's/mono_after(p->now, FIRM_MS)/p->now/'
mutant "holds trials despite the silence" tcp_health.c 's/b->shown_at = o->now;//'
mutant "waits for a trial after an answer" silence.c 's/silence->heard_at = now;/;/'
mutant "does not hear a probe" ejections.c 's/if (answer == ANSWER_ACCEPTED)/if (0)/'
mutant "takes an open connection for a blocked one" outage.c 's/if (outage->failed & FAILED_OPEN || /if (/'
mutant "never trusts open connections" tcp_health.c 's/.long_silent = is_long_silent(o, b)/.long_silent = 0/'
mutant "trusts the node as a client" outage.c 's/return only_node_is_reset(outage) ?/return 0 ?/'
mutant "moves sticky clients too soon" outage.c 's/now >= permits->affinity/now >= MIN(permits->affinity, AT_LONE_REFUSAL)/'
mutant "moves sticky clients to an unknown place" outage.c 's/? AT_REFUSAL :/? AT_LONE_REFUSAL :/'
mutant "never moves sticky clients there" outage.c 's/now >= permits->affinity/& \&\& outage->proof != PROOF_CLIENT/'
mutant "holds no trial in a long silence" tcp_health.c 's/entered_at, permits(b)->trial_max_ms))/entered_at, 999999))/'
mutant "counts an outage of all for the silence limit" plan/plan.c 's/if (p->weights.none_works && /if (0 \&\& /'
mutant "waits long for the first blind trial" outage.c 's/return permits->trial_after_error_ms;/;/'
mutant "sends probes in vain" tcp_health.c 's/return b->state == SUSPECT && !(b->outage.f/return 0 \&\& !(b->outage.f/'
mutant "trusts one ignored connection" outage.c 's/return PROOF_IGNORED/return PROOF_CLIENT/'
mutant "trusts a long silence alone" outage.c 's/known->long_silent && outage->failed & FAILED_NEW/known->long_silent/'
mutant "ends a lasting trial" tcp_health.c 's/is_on_lasting_trial(b) && report->established/0/'
mutant "learns nothing in a lasting trial" tcp_health.c 's/ && !is_on_lasting_trial(b))$/)/'
mutant "cuts untested connections" liveness.c 's/ && !s->cuts_one_by_one//'
mutant "takes a prompt for a test" observer/rounds.c 's/w->round.v\[i\].sent && //'
mutant "tests only a sample" observer/walk.c 's/ || w->settings.tests_all//'
mutant "tests too slowly" observer/rounds.c 's/return MAX(ROUND_MIN, .*/return ROUND_MIN;/'
mutant "cuts nothing on trial" observer/observer.c 's/if (cuts_one_by_one(vs, rs) || /if (/'
mutant "tests nothing before a backup" plan/plan.c 's/ && weights_have_standby(&p->weights)/ \&\& 0/'
mutant "counts no data on trial" liveness.c 's/ && !l->needs_tests;/;/'
mutant "ignores a reported packet" ejections.c 's/SIGN_RESET || report->sign == SIGN_HEARD/SIGN_RESET/'
mutant "joins two pauses" outage.c 's/outage->first = now;/;/'
mutant "takes its resets for the backend's" observer/rounds.c 's/l->prompts += (uint32_t)n;//'
mutant "trusts old probes that fail differently" outage.c 's/to_probes == ANSWER_REFUSED/0/'
mutant "misses a slice without nodes" outliers.c 's/o->changed\[by_ip\] = //'
mutant "writes no verdict for a new Service" detectors.c 's/if (d->outliers.n_verdicts || /if (/'
mutant "ejects another pod" targets.c 's/endpoint->uid == pod->uid/1/'
mutant "ejects for pods without proof" verdicts.c 's/ && !masquerades/ \&\& 0/'
mutant "keeps the only working backend out" weight.c 's/ || weights->none_works//'
mutant "moves sticky clients in a pause" weight.c 's/ejected_counts(ejected, vs->sticky)/ejected->cause/'
mutant "calls the backups in a pause" weight.c 's/(others.may_pause && !others.all_fail)/0/'
mutant "lets stand-ins that fail serve" weight.c 's/ && !(want->stand_in && weights->near_only)//'
mutant "moves flows in a pause" plan/plan.c 's/(ejected->firm || /(1 || /'
mutant "drops outside clients in a pause" locality.c 's/ || !leaves/ || 1/'
mutant "opens no zone for a failed check" locality.c 's/if (verdict->check || /if (/'
mutant "ends a drain beside sessions" drain/drain.c 's/drain->sessions == 0 && active == 0/active == 0/'
mutant "calls a backend with sessions quiet" drain/backend_state.c 's/ || state->keeps_clients//'
mutant "keeps sessions at a failing backend" plan_sessions.c '/^static bool fails/,/^}/s/return /return 0 \&\& /'
mutant "moves sessions before a first check" plan_sessions.c \
	'/^static bool fails/,/^}/s/return .*/return verdict_find(p->weights.verdicts, \&backend)->check != VERDICT_PASSES;/'
mutant "deletes a failing backend without sessions" plan_sessions.c 's/!rs->drain->sessions || //'
mutant "sheds the sessions of a drain that begins" plan_shedding.c 's/census->may_keep |= op_drains(op);//'
mutant "sheds the sessions of a planned drain" plan_shedding.c 's/census->keeps = true;/(void)0;/'
mutant "strands sessions beside a planned drain" plan_sessions.c 's/ && shedding_is_possible(p->observed))/)/'
mutant "cuts beside a drain without sessions" plan_shedding.c 's/may_keep ? SHEDDING_PAUSED/may_keep ? SHEDDING_BARRED/'
mutant "cuts beside a backup that leaves" plan_shedding.c 's/census->deletes && now/0 \&\& now/'
mutant "sheds another program's sessions" plan_shedding.c 's/if (others_may_keep/if (0 \&\& others_may_keep/'
mutant "sheds in spite of a limit" plan_shedding.c 's/ p->weights.vs->drain.failed_limit_ms == LIMIT_NODE/ true/'
mutant "strands sessions if the sysctl is stuck" plan_shedding.c 's/enter(observed, SHEDDING_REFUSED);//'
mutant "drains although the sysctl is stuck" reconcile/apply.c 's/return is_stuck && /return 0 \&\& /'
mutant "cuts a failing backend without sessions" plan_limit.c 's/ || !drain->sessions//'
mutant "counts a standby's time while it sheds" plan_limit.c 's/some_server_passes ||/1 ||/'
mutant "keeps a standby's stale sessions" plan_limit.c 's/some_server_passes ||//'
mutant "leaves a mark's flows at a failing server" plan_limit.c 's/&& needs_default_limit/\&\& 0 \&\& needs_default_limit/'
mutant "cuts a mark's backup" plan_limit.c 's/weight.why == WEIGHT_FAILING &&/p->weights.vs \&\&/'
mutant "counts a standby's time for a mark" plan_limit.c 's/: !director_is_standby(w);/: true;/'
mutant "sheds clients that the scheduler refuses" plan_shedding.c 's/if (!sched_skips/if (0 \&\& !sched_skips/'
mutant "sheds beyond the drain's limit" plan_limit.c 's/mono_min(drain->limit_at, /mono_min(MONO_NEVER, /'
mutant "keeps sessions on the sorry page" plan_sessions.c 's/return want && want->backup && /return 0 \&\& /'
mutant "takes a file for the kubelet" plan_sessions.c 's/p->observed->facts->from_files || //'
mutant "refuses the sessions of the only backend" plan/plan.c 's/)) || seen_vs_keeps_clients(vs))/)))/'
mutant "inherits a failure that moves sessions" health/checks.c 's/if (seen_vs_keeps_sessions(vs) || /if (/'
mutant "stops checking a backend with sessions" health/checks.c 's/return leavers_adopt(d, service, rs)/return 0/'
mutant "lets a standby follow its sessions" plan_sessions.c 's/w->role != ROLE_STANDBY_SERVER/1/'
mutant "checks a leaver for ever" health/checks.c '/leavers_review(/d'
echo "$passed passed, $failed failed"
[ "$failed" = 0 ]
