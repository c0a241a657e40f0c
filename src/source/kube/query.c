/* Writes the parameters of lists and watches. The Kubernetes API concepts explain them under
 * "Resource versions". */
#include "source/kube/query.h"

#include "base/text.h"

#include <string.h>

static void add_escaped(struct text *text, const char *value)
{
	static const char plain[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-._~";

	for (const char *c = value; *c; c++)
		text_add(text, strchr(plain, *c) ? "%c" : "%%%02X", (unsigned char)*c);
}

static void add(struct text *text, const char *key, const char *value)
{
	text_add(text, "%c%s=", strchr(text_str(text), '?') ? '&' : '?', key);
	add_escaped(text, value);
}

/* No pages for a list by version: with a version and a limit, the server does not use its cache. */
static void add_list(struct text *text, const struct kube_follow *f)
{
	bool by_version = !f->latest && f->version;

	if (!f->no_pages && !by_version)
		add(text, "limit", "500");
	if (f->more)
		add(text, "continue", f->more);
	else if (!f->latest)
		add(text, "resourceVersion", f->version ? f->version : "0");
}

/* The cheapest request that fails if the server does not have this version yet. Without a name, servers from 1.31
 * to 1.33 charge it for all stored objects (list_work_estimator.go). */
static void add_check(struct text *text, const struct kube_follow *f)
{
	add(text, "fieldSelector", "metadata.name=kubernetes");
	add(text, "limit", "1");
	add(text, "resourceVersion", f->version);
	add(text, "resourceVersionMatch", "NotOlderThan");
}

static void add_watch(struct text *text, const struct kube_follow *f)
{
	CLEANUP(free_p) char *timeout = xfmt("%u", f->timeout_s);

	add(text, "watch", "true");
	add(text, "allowWatchBookmarks", "true");
	add(text, "timeoutSeconds", timeout);
	if (f->version && !f->latest)
		add(text, "resourceVersion", f->version);
}

char *kube_query(const struct kube_follow *f)
{
	struct text text = { 0 };

	text_add(&text, "%s", f->kind->path);
	if (f->stage == KUBE_CHECKS) {
		add_check(&text, f);
		return text.s;
	}
	if (f->kind->labels)
		add(&text, "labelSelector", f->kind->labels);
	if (f->kind->fields && !f->no_fields)
		add(&text, "fieldSelector", f->kind->fields);
	if (f->stage == KUBE_LISTS)
		add_list(&text, f);
	else
		add_watch(&text, f);
	return text.s;
}
