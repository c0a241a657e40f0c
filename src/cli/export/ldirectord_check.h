/* Translates the check of a virtual server in ldirectord.cf. */
#pragma once
#include "cli/export/ldirectord_syntax.h"

/* The times of one section, in seconds; 0: not set. */
struct ldirectord_times {
	uint32_t interval, connect, negotiate, failures;
};
struct ldirectord_times ldirectord_times_read(const struct ldirectord_file *file, const struct section *section);

/* What a check sends and expects. A line "real = …" may have its own. */
struct ldirectord_request {
	const char *request, *receive;
	const struct directive *place; /* of receive, for notes */
};

/* The check of a virtual server, before it has its request. */
struct ldirectord_checker {
	const struct ldirectord_file *file;
	const struct directive *place; /* of its type or service, for notes */
	enum ldirectord_probe {
		PROBE_NONE,
		PROBE_LOST,
		PROBE_CONNECT,
		PROBE_GREETING,
		PROBE_HTTP,
		PROBE_SIMPLE,
		PROBE_DNS,
	} probe;
	const char *service;
	uint8_t proto;
	bool has_login;
	struct check check; /* with its timing, port and host */
	struct ldirectord_request request;
};

/* global: the times of the global section. forks: each virtual server has a process, and may have its own interval. */
struct ldirectord_checker ldirectord_checker_read(const struct ldirectord_file *file, const struct section *virtual,
						  uint8_t proto, uint16_t port, struct ldirectord_times global, bool forks);
/* Sets server->checking and server->check. */
void ldirectord_check_fill(const struct ldirectord_checker *checker, const struct ldirectord_request *request,
			   struct lvs_server *server);
