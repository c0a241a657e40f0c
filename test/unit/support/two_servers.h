/* keepalived's configuration and the kernel's table, for the virtual server 192.0.2.1:80 with the servers 10.0.0.N. */
#pragma once
#include "test/unit/support/export.h"

#define REAL(n, weight) "real_server 10.0.0." #n " 80 {\nweight " #weight "\nTCP_CHECK {\n}\n}\n"
#define BOTH REAL(1, 1) REAL(2, 1)

/* owned: lvs_conf_fini() */
static inline struct lvs_conf conf_with(const char *settings)
{
	CLEANUP(free_p) char *text = xfmt("virtual_server 192.0.2.1 80 {\nprotocol TCP\nlb_kind NAT\n%s}\n", settings);
	CLEANUP(notes_fini) struct notes notes = { 0 };
	struct lvs_conf conf;
	struct err err;

	lvs_conf_init(&conf);
	assert_int_equal(keepalived_read("/conf", text, &machine_lookups, &conf, &notes, &err), 0);
	return conf;
}

/* weights: one digit for each server. owned: survey_fini() */
static inline struct survey table_with(const char *weights)
{
	struct survey table = { 0 };

	table_add_line(&table, "192.0.2.1:80/tcp wrr");
	for (size_t i = 0; weights[i]; i++) {
		CLEANUP(free_p) char *line = xfmt(" 10.0.0.%zu:80 nat %c", i + 1, weights[i]);

		table_add_line(&table, line);
	}
	return table;
}
