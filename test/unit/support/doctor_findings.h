/* A node without any fault, and what the doctor finds once a test has added one. */
#pragma once
#include "base/text.h"
#include "core/doctor/doctor.h"
#include "test/unit/support/unit.h"

#include <string.h>

static inline void fill(struct host_info *s)
{
	static const char *const texts[TEXT_COUNT] = {
		[TEXT_RELEASE] = "6.1.0-50-amd64", [TEXT_MODULES_DISABLED] = "0", [TEXT_DROP_ENTRY] = "0",
		[TEXT_DROP_PACKET] = "0",          [TEXT_SECURE_TCP] = "0",       [TEXT_BACKUP_ONLY] = "0",
		[TEXT_RUN_ESTIMATION] = "1",       [TEXT_CONNTRACK_COUNT] = "10", [TEXT_CONNTRACK_MAX] = "1000",
		[TEXT_ARP_IGNORE] = "1",           [TEXT_ARP_ANNOUNCE] = "2",     [TEXT_LOCAL_PORTS] = "32768 60999",
		[TEXT_RESERVED_PORTS] = "",        [TEXT_IPTABLES] = "",
	};
	static const char *const modules[MODULE_COUNT] = { "ip_vs", "nf_tables", "nf_conntrack", "nf_conntrack_netlink",
							   "dummy", "ip_vs_rr" };

	*s = (struct host_info){ .net_admin = true, .ipvs_rows = 4096, .ipvs_connections = 100 };
	for (size_t i = 0; i < TEXT_COUNT; i++)
		s->texts[i] = xstrdup(texts[i]);
	for (size_t i = 0; i < MODULE_COUNT; i++)
		strcpy(s->modules[i].name, modules[i]);
}

static inline void set(struct host_info *s, enum host_info_text id, const char *value)
{
	free(s->texts[id]);
	s->texts[id] = xstrdup(value);
}

static inline const struct finding *find(const struct findings *findings, const char *entry)
{
	for (size_t i = 0; i < findings->rows.n; i++)
		if (strcmp(findings->rows.v[i].entry, entry) == 0)
			return &findings->rows.v[i];
	return NULL;
}

/* Finishes the survey. The finding about subject must have this level, all others must be fine.
 * Returns its text. */
static inline char *only(struct host_info *s, const char *entry, enum doctor_level level)
{
	struct findings findings = { 0 };
	const struct finding *found;
	char *text;

	doctor_judge(s, "kube-ipvs0", &findings);
	for (size_t i = 0; i < findings.rows.n; i++)
		if (findings.rows.v[i].level != DOCTOR_OK && (!entry || strcmp(findings.rows.v[i].entry, entry) != 0))
			fail_msg("%s: %s", findings.rows.v[i].entry, findings.rows.v[i].found);
	found = entry ? find(&findings, entry) : NULL;
	if (entry && !found)
		fail_msg("%s is not named", entry);
	if (found && found->level != level)
		fail_msg("%s is called %s", entry, doctor_level_word(found->level));
	text = found ? xfmt("%s -> %s", found->found, found->advice ? found->advice : "") : xstrdup("");
	findings_fini(&findings);
	host_info_fini(s);
	return text;
}
