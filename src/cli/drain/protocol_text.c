/* Words what a drain does to each protocol of a backend. */
#include "cli/drain/protocol_text.h"

#include "cli/screen.h"

#include <jansson.h>
#include <sys/param.h>

static const struct {
	const char *key, *name, *unit;
	const char *setting;         /* that lets it drain */
	const char *lost_key, *verb; /* without that */
} protocols[FATE_PROTOCOLS] = {
	[FATE_TCP] = { "tcp", "TCP", "connection", "", "", "" },
	[FATE_UDP] = { "udp", "UDP", "flow", "the annotation sluice/drain-udp", "udpFlowsMoved", "moved" },
	[FATE_SCTP] = { "sctp", "SCTP", "association", "`sluice run --drain-protocols tcp,sctp`", "sctpAssociationsCut", "cut" },
};

void protocols_note(struct protocol_fates *fates, const json_t *answer)
{
	fates->is_short |= member_is_true(answer, "shortFile");
	for (size_t i = 0; i < FATE_PROTOCOLS; i++) {
		struct protocol_fate *fate = &fates->of[i];

		fate->drains |= json_is_true(json_object_get(json_object_get(answer, "drainingProtocols"), protocols[i].key));
		fate->deletes |= json_is_true(json_object_get(json_object_get(answer, "deletingProtocols"), protocols[i].key));
		fate->lost = MAX(fate->lost, member_number(answer, protocols[i].lost_key));
	}
}

bool protocols_delete(const struct protocol_fates *fates)
{
	return fates->of[FATE_UDP].deletes || fates->of[FATE_SCTP].deletes;
}

static bool is_only_tcp(const struct protocol_fates *fates)
{
	return !protocols_delete(fates) && !fates->of[FATE_UDP].drains && !fates->of[FATE_SCTP].drains;
}

/* "TCP connections and UDP flows" */
static void list_draining(const struct protocol_fates *fates, const char *plural, const char *between, struct text *ret)
{
	for (size_t i = 0; i < FATE_PROTOCOLS; i++)
		if (fates->of[i].drains)
			text_add(ret, "%s%s %s%s", ret->n ? between : "", protocols[i].name, protocols[i].unit, plural);
}

static void add_deleted(const struct protocol_fates *fates, size_t i, struct text *ret)
{
	const double lost = fates->of[i].lost;
	const char *setting = fates->is_short && i == FATE_UDP ? "`drain-udp: true`" : protocols[i].setting;

	text_add(ret, "%s does not drain without %s", protocols[i].name, setting);
	if (lost > 0)
		text_add(ret, ", so %.0f %s%s %s", lost, protocols[i].unit, lost == 1 ? " was" : "s were", protocols[i].verb);
}

void protocols_add_continuing(const struct protocol_fates *fates, struct text *ret)
{
	CLEANUP(text_fini) struct text list = { 0 };

	list_draining(fates, "s", " and ", &list);
	if (is_only_tcp(fates))
		text_add(ret, " Open ones continue: `sluice drains` shows them.");
	else if (list.n)
		text_add(ret, " Its %s continue: `sluice drains` shows them.", text_str(&list));
}

void protocols_add_deleted(const struct protocol_fates *fates, struct text *ret)
{
	for (size_t i = 0; i < FATE_PROTOCOLS; i++) {
		if (!fates->of[i].deletes)
			continue;
		text_add(ret, " ");
		add_deleted(fates, i, ret);
		text_add(ret, ".");
	}
}

void protocols_add_end(const struct protocol_fates *fates, const char *node, const char *scope, struct text *ret)
{
	CLEANUP(text_fini) struct text list = { 0 };
	const size_t start = ret->n;

	list_draining(fates, "", " or ", &list);
	if (is_only_tcp(fates))
		text_add(ret, "no connection is left on %s%s", node, scope);
	else if (list.n)
		text_add(ret, "no %s is left on %s%s", text_str(&list), node, scope);
	for (size_t i = 0; i < FATE_PROTOCOLS; i++) {
		if (!fates->of[i].deletes)
			continue;
		if (ret->n > start)
			text_add(ret, "; ");
		add_deleted(fates, i, ret);
	}
}
