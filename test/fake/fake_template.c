/* Session affinity in the fake kernel: a template ties a client to a real server. */
#include "fake/fake_state.h"

#include <stdio.h>
#include <string.h>

#define AGAIN_MS 60000 /* ip_vs_conn_expire() */

void fake_keep_sessions(struct fake_kernel *f, bool keep)
{
	f->keeps_sessions = keep;
}

static bool is_of(const struct fake_kernel *f, const struct fake_template *t, const struct vs_key *vs)
{
	return t->expires.ms > f->now.ms && vs_cmp(&t->vs, vs) == 0;
}

/* The client without its port. */
static void name_client(const char *client, char ret[CLIENT_TEXT])
{
	struct rs_key key;

	if (rs_parse(client, &key) == 0)
		(void)ip_format(&key.ip, ret);
	else
		(void)snprintf(ret, CLIENT_TEXT, "%s", client);
}

static struct fake_template *find(const struct fake_kernel *f, const struct fake_vs *vs, const char *client)
{
	char name[CLIENT_TEXT];

	name_client(client, name);
	for (size_t i = 0; vs->attrs.flags & VS_FLAG_PERSISTENT && i < f->templates.n; i++) {
		struct fake_template *t = &f->templates.v[i];

		if (is_of(f, t, &vs->key) && !t->invalid && strcmp(t->client, name) == 0)
			return t;
	}
	return NULL;
}

struct fake_rs *template_follow(struct fake_kernel *f, const struct fake_vs *vs, const char *client)
{
	struct fake_template *t = find(f, vs, client);
	struct fake_rs *rs = t ? table_rs(vs, &t->rs) : NULL;

	if (rs && (rs->weight > 0 || f->keeps_sessions))
		return rs;
	if (t)
		t->invalid = true;
	return NULL;
}

size_t template_renew(struct fake_kernel *f, const struct fake_vs *vs, const char *client, const struct rs_key *rs)
{
	struct fake_template *t = find(f, vs, client);

	if (!(vs->attrs.flags & VS_FLAG_PERSISTENT))
		return 0;
	if (!t) {
		t = vec_push(&f->templates);
		*t = (struct fake_template){ .vs = vs->key, .rs = *rs };
		name_client(client, t->client);
	}
	t->expires = mono_after(f->now, (int64_t)vs->attrs.timeout_s * 1000);
	return (size_t)(t - f->templates.v) + 1;
}

bool fake_session(struct fake_kernel *f, const char *client, const struct vs_key *vs, const struct rs_key *rs)
{
	const struct fake_vs *found = table_vs(f, vs);

	return found && template_renew(f, found, client, rs);
}

void template_hold(struct fake_kernel *f, size_t template, struct mono until)
{
	struct fake_template *t = &f->templates.v[template - 1];

	while (t->expires.ms <= f->now.ms && t->expires.ms < until.ms)
		t->expires = mono_after(t->expires, AGAIN_MS);
}

uint32_t templates_count(const struct fake_kernel *f, const struct vs_key *vs, const struct rs_key *rs)
{
	uint32_t n = 0;

	for (size_t i = 0; i < f->templates.n; i++)
		n += is_of(f, &f->templates.v[i], vs) && rs_equal(&f->templates.v[i].rs, rs);
	return n;
}

void templates_flush(struct fake_kernel *f, const struct vs_key *vs, const struct rs_key *rs)
{
	for (size_t i = 0; i < f->templates.n; i++)
		if (is_of(f, &f->templates.v[i], vs) && rs_equal(&f->templates.v[i].rs, rs))
			f->templates.v[i].expires = f->now;
}
