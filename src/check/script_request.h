/* The messages between a checker and `sluice run-checks`, which has one connection for each check. Pure.
 *
 * The checker sends "NAME ADDRESS PORT". The runner sends SCRIPT_STARTED, and then one of the other bytes with a reason.
 * It ends the script when the connection closes. */
#pragma once
#include "core/model/check_spec.h"
#include "core/model/types.h"

#define RUNNER_SOCKET "/run/sluice-check.sock" /* SOCK_SEQPACKET */
#define SCRIPT_MESSAGE_MAX 128

enum script_event { SCRIPT_STARTED = '.', SCRIPT_PASSED = '+', SCRIPT_FAILED = '-', SCRIPT_NOT_RUN = '?' };

struct script_request {
	char name[SCRIPT_NAME_MAX + 1];
	struct rs_key server;
};
char *script_request_format(const char *name, const struct rs_key *server); /* owned: free() */
/* Accepts only what that prints for a valid name. */
MUST_CHECK bool script_request_parse(const char *bytes, size_t n, struct script_request *ret);
