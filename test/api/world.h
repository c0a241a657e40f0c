/* A test API server (server.py), a real source that follows it, and what the source reported. */
#pragma once
#include "test/unit/support/unit.h"

#include "base/text.h"
#include "source/kube/api.h"

#include <stdio.h>
#include <uv.h>

struct shown {
	char *key;  /* "Service a" */
	char *text; /* "a=10.0.0.1", "s/2", "n@10.9.0.1" */
};

struct api {
	char dir[32];               /* for certificates, kubeconfig and token */
	char config[48];            /* the kubeconfig */
	pid_t pid;
	FILE *to, *from;            /* pipes to the server */
	int port;
	bool tls, http2;
	uv_loop_t loop;
	uv_timer_t tick;
	struct source *source;
	struct model *model;        /* what it has told */
	struct kube_api_options options;
	VEC(struct shown) known;    /* sorted by text */
	struct text reports;        /* "warn …\n" */
	size_t n_bursts, n_changes, n_gone;
	int n_synced, partial;      /* partial: of the last sync, -1 = none yet */
};

/* With API_HTTP2=1 in the environment, both use TLS and HTTP/2, and the teardown fails if a request did not. */
int world_setup(void **state);     /* starts the server without TLS, but not the source */
int world_setup_tls(void **state);
int world_teardown(void **state);
#define CLEAR(name) cmocka_unit_test_setup_teardown(name, world_setup, world_teardown)

/* Sends a command to server.py; returns its answer, borrowed until the next call. */
const char *say(struct api *w, const char *fmt, ...) PRINTF(2, 3);

/* Writes a kubeconfig. cluster: text after "clusters: [{name: c, cluster: {server: …"; user:
 * text of its user. */
void config(struct api *w, const char *server, const char *cluster, const char *user);
void config_for(struct api *w, const char *cluster); /* one that the server accepts, with TLS if it has that */
void start(struct api *w);         /* fails the test if the source cannot start */
void stop(struct api *w);          /* stops the source and forgets what it reported */

/* These run the loop until the source knows exactly these objects ("a=10.0.0.1 s/2 "), a report
 * contains this text, or everything is synced. They fail the test after a time limit. */
void await_known(struct api *w, const char *known);
void await_report(struct api *w, const char *text);
void await_synced(struct api *w, bool partial);
void await_watches(struct api *w); /* all three kinds are watched */
void await_node(struct api *w, const char *name); /* it has been read, or found missing */
void run_for(struct api *w, int64_t ms);

/* One object of each kind. */
#define THREE "a=10.0.0.1 n@10.9.0.1 s/2 "
void put_three(struct api *w);
void follow_three(struct api *w);  /* returns when they are known and watched */

void no_warning(const struct api *w);

/* The pattern may have * and ?. Exits if it matches no test. */
void select_tests(const char *pattern, const struct CMUnitTest *tests, size_t n);
