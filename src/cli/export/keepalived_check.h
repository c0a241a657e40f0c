/* Translates the checks of a real_server block. */
#pragma once
#include "cli/export/keepalived_settings.h"

/* What a check inherits from its real server, and that from its virtual server. */
struct keepalived_defaults {
	int64_t interval_ms, timeout_ms;
	int64_t retry_ms;        /* 0: each kind of check has its own default */
	uint32_t retry;          /* KEEPALIVED_NO_RETRY: each kind of check has its own default */
	const char *virtualhost; /* NULL: none */
	bool alpha;
	int64_t script_timeout_ms; /* the interval of the virtual server */
};
#define KEEPALIVED_NO_RETRY UINT32_MAX
#define KEEPALIVED_DEFAULTS ((struct keepalived_defaults){ 60000, 5000, 0, KEEPALIVED_NO_RETRY, NULL, false, 0 })

/* outer, with the settings of block in place of its own. */
struct keepalived_defaults keepalived_inherit(struct keepalived_reading *r, const struct setting *block,
					      struct keepalived_defaults outer);
/* Sets server->checking, check, command and starts_out. Needs server->key. */
void keepalived_check_read(struct keepalived_reading *r, const struct setting *real, struct keepalived_defaults defaults,
			   struct lvs_server *server);
