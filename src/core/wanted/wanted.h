/* The virtual servers that all Services together want, by key, and which Service gets a key that
 * several claim. */
#pragma once
#include "core/wanted/local_pods.h"

struct wanted;
struct wanted *wanted_new(void); /* owned: wanted_free() */
void wanted_free(struct wanted *wanted);

struct wanted_listener {
	void *ctx;
	/* What is wanted under this key may have changed. */
	void (*touched)(void *ctx, const struct vs_key *key);
};
/* Replaces everything that the Service wanted. Takes compiled. */
void wanted_set(struct wanted *wanted, const char *service, int64_t created, struct compiled *compiled,
		const struct wanted_listener *listener);

/* What is wanted under the key; NULL: nothing. If several Services claim it, the oldest one gets it,
 * then the first by name. Borrowed until wanted_set(), as is *ret_service; ret_service may be NULL. */
const struct wanted_vs *wanted_find(const struct wanted *wanted, const struct vs_key *key, const char **ret_service);

/* Says that the Service had this virtual server before sluice started. If the Service cannot be
 * read now, the key is reserved until it can be: no other Service gets it, except as its own
 * cluster IP. Returns whether the key was reserved. */
bool wanted_reserve(struct wanted *wanted, const struct vs_key *key, const char *service);

/* Starts a new generation. Which of two pods got an address later is only known if they came in
 * different generations. */
void wanted_next_generation(struct wanted *wanted);
struct pod_index;
/* May this generation have put another pod at one of these addresses? */
bool wanted_pods_changed(const struct wanted *wanted, const struct pod_index *among);
/* Has the pod uid (0: unknown) certainly left the address? True if a newer pod is listed there, and
 * no other one. All Services count, even those that do not get the virtual server they claim. */
bool wanted_other_pod(const struct wanted *wanted, uint8_t proto, const struct rs_key *at, uint32_t uid);

struct local_pods *wanted_local_pods(struct wanted *wanted); /* borrowed; whoever uses ->changed sets it back */
bool wanted_has_local_pod(const struct wanted *wanted, const struct ip *ip);

const struct compiled *wanted_compiled(const struct wanted *wanted, const char *service); /* borrowed until wanted_set(); NULL: it wants nothing */
/* May the Service have wanted more before this start than it does now, because part of it could
 * never be read? service: "namespace/name"; NULL: an unknown Service. */
bool wanted_unread(const struct wanted *wanted, const char *service);
/* The same, but only if that may include whole virtual servers, not just real servers. */
bool wanted_unread_keys(const struct wanted *wanted, const char *service);
size_t wanted_n_unread(const struct wanted *wanted); /* Services that are partly unread */
bool wanted_lacks_pods(const struct wanted *wanted); /* some may be unknown. Those of a Service that is too large are known */
void wanted_each_service(const struct wanted *wanted, void (*each)(void *ctx, const char *service, const struct compiled *compiled), void *ctx);
/* All wanted virtual servers, with the Service that got each, in no particular order. */
void wanted_each(const struct wanted *wanted, void (*each)(void *ctx, const struct wanted_vs *vs, const char *service), void *ctx);
/* The same for those that are firewall marks. */
void wanted_each_mark(const struct wanted *wanted, void (*each)(void *ctx, const struct wanted_vs *vs, const char *service),
		      void *ctx);
/* These take virtual servers that wanted_set() has got. */
const struct compiled *wanted_compiled_of(const struct wanted_vs *vs);
const struct ip *wanted_address(const struct wanted_vs *vs); /* compiled_role_ip() */
bool wanted_comes_first(const struct wanted_vs *a, const struct wanted_vs *b); /* would a get what both claim? */
bool wanted_has_marks(const struct wanted *wanted); /* is some key a firewall mark? */
size_t wanted_n_keys(const struct wanted *wanted);
/* The Service that gets the key, or for which it is reserved; NULL: none. Borrowed until wanted_set(). */
const char *wanted_owner(const struct wanted *wanted, const struct vs_key *key);
void wanted_each_claim(const struct wanted *wanted, const struct vs_key *key, void (*each)(void *ctx, const char *service), void *ctx);
