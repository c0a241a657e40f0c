/* A map of Services, each with a map of backends: a healthy Service pays nothing for the verdicts of others. */
#include "core/health/verdicts.h"

#include <string.h>

static const struct verdict healthy;

const char *ejection_word(enum ejection why)
{
	return WORD_OF(EJECTIONS, why);
}

const char *ejection_text(enum ejection why)
{
	static const char *const texts[] = {
		[EJECTED_NOT] = "works",
		[EJECTED_REFUSES] = "refuses connections",
		[EJECTED_UNREACHABLE] = "cannot be reached",
		[EJECTED_SILENT] = "does not answer",
		[EJECTED_NODE] = "is on a node that does not answer",
	};

	return texts[why];
}

static bool has_name(const void *service, const void *name)
{
	return strcmp(((const struct service_verdicts *)service)->name, name) == 0;
}

static struct service_verdicts *find_service(const struct verdicts *verdicts, const char *service)
{
	if (!verdicts || !verdicts->services.n || !service)
		return NULL;
	return map_find(&verdicts->services, service, strlen(service), has_name);
}

struct lookup {
	uint32_t number;
	const struct rs_key *rs;
};

static bool is_backend(const void *verdict, const void *lookup)
{
	return rs_same(&((const struct verdict *)verdict)->rs, ((const struct lookup *)lookup)->rs);
}

static struct verdict *find_backend(const struct service_verdicts *of, const struct rs_key *rs)
{
	const struct lookup key = { rs_number(rs), rs };

	return map_find(&of->backends, &key, sizeof(key.number), is_backend);
}

void verdicts_fini(struct verdicts *verdicts)
{
	struct service_verdicts *of;
	struct verdict *verdict;

	MAP_EACH(&verdicts->services, of) {
		for (size_t at = 0; (verdict = map_next(&of->backends, &at));)
			free(verdict);
		map_fini(&of->backends);
		free(of);
	}
	map_fini(&verdicts->services);
}

bool ejected_equal(const struct ejected *a, const struct ejected *b)
{
	return a->cause == b->cause && a->firm == b->firm && a->on_trial == b->on_trial && a->unproven == b->unproven &&
	       a->blind == b->blind && a->needs_tests == b->needs_tests;
}

bool ejected_fails(const struct ejected *ejected)
{
	return ejected->cause || ejected->unproven;
}

/* sign: 1 or -1. */
static void count(struct service_verdicts *of, const struct verdict *verdict, int sign)
{
	of->n_unchecked += (size_t)(sign * verdict_waits(verdict->check));
	of->n_failing += (size_t)(sign * (verdict->check == VERDICT_FAILS));
	of->n_ejected += (size_t)(sign * (ejected_fails(&verdict->tcp) + ejected_fails(&verdict->udp)));
}

static struct service_verdicts *add_service(struct verdicts *verdicts, const char *service)
{
	const size_t n = strlen(service);
	struct service_verdicts *of = xzalloc(sizeof(*of) + n + 1);

	memcpy(of->name, service, n);
	map_add(&verdicts->services, service, n, of);
	return of;
}

/* Replaces the entry, and keeps only what is not healthy. As in find_service(), no Service means no verdict. */
static void store(struct verdicts *verdicts, const char *service, const struct rs_key *rs, struct verdict value)
{
	struct service_verdicts *of = find_service(verdicts, service);
	struct verdict *entry;

	if (!service)
		return;
	of = of ? of : add_service(verdicts, service);
	value.number = rs_number(rs);
	value.rs = rs_first(rs);
	entry = find_backend(of, rs);
	if (!entry) {
		entry = xzalloc(sizeof(*entry));
		map_add(&of->backends, &value.number, sizeof(value.number), entry);
	}
	count(of, entry, -1);
	*entry = value;
	count(of, entry, 1);
	if (value.check || ejected_fails(&value.tcp) || ejected_fails(&value.udp))
		return;
	map_remove(&of->backends, &value.number, sizeof(value.number), entry);
	free(entry);
	if (of->backends.n)
		return;
	map_remove(&verdicts->services, of->name, strlen(of->name), of);
	map_fini(&of->backends);
	free(of);
}

bool verdicts_set_check(struct verdicts *verdicts, const char *service, const struct rs_key *rs, enum check_verdict check,
			struct mono now)
{
	struct verdict value = *verdict_find(find_service(verdicts, service), rs);

	if (value.check == check)
		return false;
	value.check = check;
	value.check_since = now;
	store(verdicts, service, rs, value);
	return true;
}

bool verdicts_set_ejected(struct verdicts *verdicts, const char *service, uint8_t proto, const struct rs_key *rs,
			  const struct ejected *ejected, struct mono now)
{
	struct verdict value = *verdict_find(find_service(verdicts, service), rs);
	struct ejected *e = proto == PROTO_UDP ? &value.udp : &value.tcp;
	const struct mono since = e->cause ? e->since : now;

	if (ejected_equal(e, ejected))
		return false;
	*e = *ejected;
	e->since = since;
	store(verdicts, service, rs, value);
	return true;
}

void verdicts_set_backups_wait(struct verdicts *verdicts, const char *service, bool wait)
{
	struct service_verdicts *of = find_service(verdicts, service);

	if (of)
		of->backups_wait = wait;
}

const struct service_verdicts *verdicts_of(const struct verdicts *verdicts, const char *service)
{
	return find_service(verdicts, service);
}

const struct verdict *verdict_find(const struct service_verdicts *of, const struct rs_key *rs)
{
	const struct verdict *verdict = of ? find_backend(of, rs) : NULL;

	return verdict ? verdict : &healthy;
}

const struct ejected *verdict_ejected(const struct verdict *verdict, uint8_t proto, bool masquerades)
{
	static const struct ejected unproven = { .unproven = true };

	if (proto == PROTO_TCP && verdict->tcp.unproven && !masquerades)
		return &unproven;
	return proto == PROTO_TCP ? &verdict->tcp : proto == PROTO_UDP ? &verdict->udp : &healthy.tcp;
}

enum check_verdict verdicts_check(const struct verdicts *verdicts, const char *service, const struct rs_key *rs)
{
	return verdict_find(find_service(verdicts, service), rs)->check;
}
