/* All that the export knows about the director, and which part of the configuration belongs to a virtual server. Pure. */
#pragma once
#include "cli/export/machine.h"
#include "cli/export/notes.h"
#include "cli/export/wrapper.h"
#include "check/trials.h"
#include "kernel/ipvs/survey.h"

/* Where the wrappers for MISC_CHECK are. Only `sluice take-over` installs them. */
enum wrapper_stage {
	WRAPPERS_MISSING,   /* so the manifests alone are incomplete */
	WRAPPERS_PLANNED,   /* no loss, but they cannot be tried yet */
	WRAPPERS_INSTALLED, /* they are tried like other checks */
};

struct old_director { /* the members are borrowed */
	struct survey *table;
	const struct lvs_conf *conf;
	const struct own_addresses *own;
	struct trials *trials; /* the export adds those that it needs; open ones change nothing */
	bool as_short_file;
	struct ipvs_settings ipvs;
	struct wrappers *wrappers; /* the export adds those that it names */
	enum wrapper_stage wrapper_stage;
};

/* The blocks that define one virtual server of the table. keepalived joins the servers of several. */
struct definitions {
	VEC(const struct lvs_virtual *) list;
};

void sorted_table_make(struct survey *table); /* by mark, port, protocol and address */
const struct survey_vs *sorted_table_find(const struct survey *table, const struct vs_entry *entry); /* NULL: none */

/* Sorts the table, and returns the definitions of each of its virtual servers.
 * Notes the blocks that have none in the table. owned: definitions_free() */
struct definitions *old_director_match(const struct old_director *director, struct notes *notes);
struct definitions *definitions_find(struct survey *table, const struct lvs_conf *conf); /* the same, without notes */
void definitions_free(struct definitions *all, size_t n);
/* The real server that has this key in the table of vs; NULL: none. */
const struct lvs_server *definitions_server(const struct definitions *definitions, const struct vs_key *vs,
					    const struct rs_key *key);

/* Is it an address of the director itself? */
bool old_director_has(const struct old_director *director, const struct ip *ip);
/* An address that stays with this director: if possible in the network of near, else in that of the service address. */
MUST_CHECK bool old_director_address(const struct old_director *director, const struct ip *service, const struct ip *near,
				     struct ip *ret);
/* An address that tells the active director, if all that VRRP moves in this family go together. Family 0: there is doubt. */
struct ip old_director_role_ip(const struct old_director *director, uint8_t family);
