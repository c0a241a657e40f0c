/* What the source can say, compiled and claimed by the real code. */
#pragma once
#include "core/wanted/wanted.h"
#include "exhaustive/state.h"

void source_init(void); /* for the current bounds */
void source_fini(void);
extern struct vs_key the_vs;
extern struct vs_attrs the_attrs;
extern struct rs_key the_rs[SERVERS];

extern uint32_t the_uid[PODS]; /* the pods' uids as numbers */

#define LIMIT_MS 60000 /* limit of a drain, and for the drains of a removed Service, if the bounds set one */
struct drain_settings source_settings(void);

/* Everything that this source wants. Borrowed. */
const struct wanted *source_wanted(const struct source *source);
const struct wanted_vs *source_vs(const struct source *source); /* NULL: none */
bool source_wants(const struct source *source, int rs);
bool source_serves(const struct world *w, int rs); /* wanted, and not drained by the operator */
struct verdicts source_verdicts(const struct source *source); /* borrowed */
bool source_ejects(const struct world *w, int rs); /* it fails, and is not the last one */
enum pod pod_of(uint32_t uid);
int server_of(const struct rs_key *key); /* A or B */
/* The source changes from `from` to `to`: calls touched for each key that wanted_set() reports. */
void source_change(const struct source *from, const struct source *to, void (*touched)(void *ctx, const struct vs_key *key), void *ctx);
