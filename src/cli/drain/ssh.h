/* A login at another director, at which `sluice relay` runs. It lasts for the whole command. */
#pragma once
#include "base/err.h"
#include "base/mono.h"
#include "base/text.h"

struct json_t;

enum ssh_fault {
	SSH_FAULT_NONE,
	SSH_FAULT_SILENT, /* no connection, or no response in time: the machine may be off */
	SSH_FAULT_OTHER,  /* it would fail again: a wrong key, no sluice */
};

struct ssh { /* {0} but for host and greeting: not logged in */
	const char *host, *greeting;
	pid_t pid; /* 0: ssh does not run */
	int fd, error_fd;
	bool is_up;    /* the greeting has got its response */
	unsigned owed; /* responses. Only the last one counts: signals have ended the other calls */
	struct mono began, deadline;
	struct text input, errors;
	struct json_t *response; /* to the last request; NULL: none yet */
	enum ssh_fault fault;    /* since the last login ended or failed */
	struct err why;
};

void ssh_begin(struct ssh *ssh);                     /* does not wait */
void ssh_send(struct ssh *ssh, const char *request); /* only if it is up */
/* Waits up to most_ms until none of them owes a response. One that misses its deadline ends. True: none owes one. */
bool ssh_await(struct ssh *const *all, size_t n, int64_t most_ms);
void ssh_end(struct ssh *ssh);
