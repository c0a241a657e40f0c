/* Keeps the claims of all Services on virtual servers. Most keys have one claim; if there are more,
 * the oldest Service wins. */
#include "core/wanted/wanted.h"

#include "base/map.h"
#include "base/text.h"
#include "core/wanted/backends.h"
#include "core/wanted/pod_index.h"

#include <string.h>

/* A Service with what it wants. */
struct claimant {
	int64_t created;  /* Unix seconds; CREATED_UNKNOWN */
	struct compiled *compiled;
	char service[];   /* "namespace/name" */
};

/* A key that the Service had before sluice started: see wanted_reserve(). */
struct reservation {
	struct vs_key key;
	char service[];
};

struct pod_change {
	struct rs_key at;
	uint8_t proto;
};

struct wanted {
	struct map claims;    /* struct wanted_vs by key: the first claim; the others follow by next */
	struct map claimants; /* struct claimant by service */
	struct map reserved;  /* struct reservation by key */
	struct pod_index pods;
	VEC(struct pod_change) changed; /* in this generation */
	struct local_pods local_pods;
	size_t n_unread;      /* claimants that are partly unread */
	size_t n_too_large; /* of those */
	struct map marks;   /* those of claims that are firewall marks */
};

struct wanted *wanted_new(void)
{
	return xzalloc(sizeof(struct wanted));
}

static bool is_claimant(const void *claimant, const void *service)
{
	return strcmp(((const struct claimant *)claimant)->service, service) == 0;
}

static struct claimant *find_claimant(const struct wanted *wanted, const char *service)
{
	return map_find(&wanted->claimants, service, strlen(service), is_claimant);
}

static void claimant_free(struct claimant *c)
{
	compiled_free(c->compiled);
	free(c);
}

static bool is_reservation(const void *reservation, const void *key)
{
	return vs_cmp(&((const struct reservation *)reservation)->key, key) == 0;
}

static const struct reservation *find_reservation(const struct map *from, const struct vs_key *key)
{
	return map_find(from, key, sizeof(*key), is_reservation);
}

static void reserve(struct map *to, const struct vs_key *key, const char *service)
{
	const size_t n = strlen(service) + 1;
	struct reservation *r;

	if (find_reservation(to, key))
		return;
	r = xmalloc(sizeof(*r) + n);
	r->key = *key;
	memcpy(r->service, service, n);
	map_add(to, key, sizeof(*key), r);
}

/* Removes the Service's reservations. service NULL: all. */
static void unreserve(struct map *from, const char *service)
{
	struct reservation *r;

	MAP_EACH(from, r) {
		if (service && strcmp(r->service, service) != 0)
			continue;
		map_remove(from, &r->key, sizeof(r->key), r);
		free(r);
	}
}

void wanted_free(struct wanted *wanted)
{
	struct claimant *c;

	if (!wanted)
		return;
	unreserve(&wanted->reserved, NULL);
	MAP_EACH(&wanted->claimants, c)
		claimant_free(c);
	map_fini(&wanted->claimants);
	local_pods_fini(&wanted->local_pods);
	map_fini(&wanted->claims);
	map_fini(&wanted->marks);
	pod_index_fini(&wanted->pods);
	free(wanted->changed.v);
	free(wanted);
}

/* A cluster IP always wins, so that no Service can take it over by naming it as an external IP.
 * Otherwise the older Service wins. */
bool wanted_comes_first(const struct wanted_vs *a, const struct wanted_vs *b)
{
	if (a->is_cluster_ip != b->is_cluster_ip)
		return a->is_cluster_ip;
	if (a->claimant->created != b->claimant->created)
		return a->claimant->created < b->claimant->created;
	return strcmp(a->claimant->service, b->claimant->service) < 0;
}

static bool is_claim(const void *vs, const void *key)
{
	return vs_cmp(&((const struct wanted_vs *)vs)->key, key) == 0;
}

static struct wanted_vs *first_claim(const struct wanted *wanted, const struct vs_key *key)
{
	return map_find(&wanted->claims, key, sizeof(*key), is_claim);
}

/* Updates the map when the first claim on a key changes. Either may be NULL. */
static void replace_first(struct wanted *wanted, struct wanted_vs *old, struct wanted_vs *now)
{
	if (old == now)
		return;
	if (old)
		map_remove(&wanted->claims, &old->key, sizeof(old->key), old);
	if (old && vs_mark(&old->key))
		map_remove(&wanted->marks, &old->key, sizeof(old->key), old);
	if (now)
		map_add(&wanted->claims, &now->key, sizeof(now->key), now);
	if (now && vs_mark(&now->key))
		map_add(&wanted->marks, &now->key, sizeof(now->key), now);
}

/* The Service for which the key is reserved; NULL: the first claim gets it. */
static const char *reserved_for(const struct wanted *wanted, const struct wanted_vs *first)
{
	const struct reservation *r = first->is_cluster_ip ? NULL : find_reservation(&wanted->reserved, &first->key);

	return r ? r->service : NULL;
}

static void unclaim(struct wanted *wanted, struct wanted_vs *vs)
{
	struct wanted_vs *first = first_claim(wanted, &vs->key), *now = first, **at = &now;

	while (*at != vs)
		at = &(*at)->next;
	*at = vs->next;
	replace_first(wanted, first, now);
}

static void claim(struct wanted *wanted, const struct claimant *c, struct wanted_vs *vs)
{
	struct wanted_vs *first = first_claim(wanted, &vs->key), *now = first, **at = &now;

	vs->claimant = c;
	while (*at && wanted_comes_first(*at, vs))
		at = &(*at)->next;
	vs->next = *at;
	*at = vs;
	replace_first(wanted, first, now);
}

static void rs_add(void *ctx, const struct wanted_vs *vs, const struct wanted_rs *rs)
{
	struct wanted *wanted = ctx;

	pod_index_add(&wanted->pods, vs->key.proto, &rs->key, rs->uid);
	*vec_push(&wanted->changed) = (struct pod_change){ rs->key, vs->key.proto };
}

static void rs_remove(void *ctx, const struct wanted_vs *vs, const struct wanted_rs *rs)
{
	struct wanted *wanted = ctx;

	pod_index_remove(&wanted->pods, vs->key.proto, &rs->key, rs->uid);
	*vec_push(&wanted->changed) = (struct pod_change){ rs->key, vs->key.proto };
}

struct local_pods *wanted_local_pods(struct wanted *wanted)
{
	return &wanted->local_pods;
}

bool wanted_has_local_pod(const struct wanted *wanted, const struct ip *ip)
{
	return local_pods_have(&wanted->local_pods, ip);
}

void wanted_next_generation(struct wanted *wanted)
{
	wanted->pods.generation++;
	free(wanted->changed.v);
	memset(&wanted->changed, 0, sizeof(wanted->changed));
}

bool wanted_pods_changed(const struct wanted *wanted, const struct pod_index *among)
{
	for (size_t i = 0; i < wanted->changed.n; i++) {
		const struct pod_change *c = &wanted->changed.v[i];

		if (pod_index_has(among, c->proto, &c->at) && pod_index_has(&wanted->pods, c->proto, &c->at))
			return true;
	}
	return false;
}

bool wanted_other_pod(const struct wanted *wanted, uint8_t proto, const struct rs_key *at, uint32_t uid)
{
	return pod_index_other(&wanted->pods, proto, at, uid);
}

static bool has_address(const struct compiled *compiled, const struct ip *address)
{
	for (size_t i = 0; compiled && i < compiled->n_vss; i++) {
		const struct ip *own = compiled_role_ip(compiled, &compiled->vss[i].key);

		if (own && ip_equal(own, address))
			return true;
	}
	return false;
}

/* The ports that a mark gets depend on the other Services at its address. */
static void touch_marks(const struct wanted *wanted, const struct compiled *old, const struct compiled *now,
			const struct wanted_listener *listener)
{
	const struct wanted_vs *mark;

	MAP_EACH(&wanted->marks, mark)
		if (mark->sets_mark && (has_address(old, wanted_address(mark)) || has_address(now, wanted_address(mark))))
			listener->touched(listener->ctx, &mark->key);
}

void wanted_set(struct wanted *wanted, const char *service, int64_t created, struct compiled *compiled,
		const struct wanted_listener *listener)
{
	struct claimant *c = find_claimant(wanted, service);
	struct compiled *old;

	if (!c) {
		c = xzalloc(sizeof(*c) + strlen(service) + 1);
		strcpy(c->service, service);
		map_add(&wanted->claimants, service, strlen(service), c);
	}
	old = c->compiled;
	for (size_t i = 0; old && i < old->n_vss; i++) {
		unclaim(wanted, &old->vss[i]);
		listener->touched(listener->ctx, &old->vss[i].key);
	}
	wanted->n_unread += compiled->unread;
	wanted->n_unread -= old && old->unread;
	wanted->n_too_large += compiled->too_large != NULL;
	wanted->n_too_large -= old && old->too_large;
	c->compiled = compiled;
	c->created = created;
	for (size_t i = 0; i < compiled->n_vss; i++) {
		claim(wanted, c, &compiled->vss[i]);
		listener->touched(listener->ctx, &compiled->vss[i].key);
	}
	touch_marks(wanted, old, compiled, listener);
	backends_each_beyond(compiled, old, rs_add, wanted);
	backends_each_beyond(old, compiled, rs_remove, wanted);
	local_pods_update(&wanted->local_pods, service, old, compiled);
	compiled_free(old);
	if (!compiled->unread_keys)
		unreserve(&wanted->reserved, service);
	if (compiled->n_vss == 0 && compiled->n_refused == 0 && compiled->n_gaps == 0 && compiled->n_pods == 0 &&
	    !compiled->unread && !compiled->needs_nodes) {
		map_remove(&wanted->claimants, service, strlen(service), c);
		claimant_free(c);
	}
}

const struct wanted_vs *wanted_find(const struct wanted *wanted, const struct vs_key *key, const char **ret_service)
{
	const struct wanted_vs *vs = first_claim(wanted, key);

	if (!vs || reserved_for(wanted, vs))
		return NULL;
	if (ret_service)
		*ret_service = vs->claimant->service;
	return vs;
}

const struct compiled *wanted_compiled(const struct wanted *wanted, const char *service)
{
	const struct claimant *c = find_claimant(wanted, service);

	return c ? c->compiled : NULL;
}

bool wanted_unread(const struct wanted *wanted, const char *service)
{
	const struct compiled *compiled;
	const char *name = service ? strchr(service, '/') : NULL;
	CLEANUP(free_p) char *any = NULL;

	if (!wanted->n_unread || !name)
		return wanted->n_unread > 0;
	compiled = wanted_compiled(wanted, service);
	if (compiled && compiled->unread)
		return true;
	any = xfmt("%.*s", (int)(name + 1 - service), service); /* "namespace/": slices whose Service could not be read */
	compiled = wanted_compiled(wanted, any);
	return compiled && compiled->unread;
}

bool wanted_unread_keys(const struct wanted *wanted, const char *service)
{
	const struct compiled *compiled = service ? wanted_compiled(wanted, service) : NULL;

	return service ? compiled && compiled->unread_keys : wanted->n_unread > 0;
}

bool wanted_reserve(struct wanted *wanted, const struct vs_key *key, const char *service)
{
	if (!wanted_unread_keys(wanted, service))
		return false;
	reserve(&wanted->reserved, key, service);
	return true;
}

size_t wanted_n_unread(const struct wanted *wanted)
{
	return wanted->n_unread;
}

bool wanted_lacks_pods(const struct wanted *wanted)
{
	return wanted->n_unread > wanted->n_too_large;
}

void wanted_each_service(const struct wanted *wanted, void (*each)(void *ctx, const char *service, const struct compiled *compiled), void *ctx)
{
	const struct claimant *c;

	MAP_EACH(&wanted->claimants, c)
		each(ctx, c->service, c->compiled);
}

void wanted_each(const struct wanted *wanted, void (*each)(void *ctx, const struct wanted_vs *vs, const char *service), void *ctx)
{
	const struct wanted_vs *vs;

	MAP_EACH(&wanted->claims, vs)
		if (!reserved_for(wanted, vs))
			each(ctx, vs, vs->claimant->service);
}

void wanted_each_mark(const struct wanted *wanted, void (*each)(void *ctx, const struct wanted_vs *vs, const char *service),
		      void *ctx)
{
	const struct wanted_vs *vs;

	MAP_EACH(&wanted->marks, vs)
		if (!reserved_for(wanted, vs))
			each(ctx, vs, vs->claimant->service);
}

const struct compiled *wanted_compiled_of(const struct wanted_vs *vs)
{
	return vs->claimant->compiled;
}

const struct ip *wanted_address(const struct wanted_vs *vs)
{
	return compiled_role_ip(wanted_compiled_of(vs), &vs->key);
}

const char *wanted_owner(const struct wanted *wanted, const struct vs_key *key)
{
	const struct wanted_vs *first = first_claim(wanted, key);
	const char *kept = first ? reserved_for(wanted, first) : NULL;

	return kept || !first ? kept : first->claimant->service;
}

void wanted_each_claim(const struct wanted *wanted, const struct vs_key *key, void (*each)(void *ctx, const char *service), void *ctx)
{
	for (const struct wanted_vs *vs = first_claim(wanted, key); vs; vs = vs->next)
		each(ctx, vs->claimant->service);
}

bool wanted_has_marks(const struct wanted *wanted)
{
	return wanted->marks.n > 0;
}

size_t wanted_n_keys(const struct wanted *wanted)
{
	return wanted->claims.n;
}
