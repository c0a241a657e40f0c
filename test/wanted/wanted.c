/* Runs the cases of this folder. Input: manifests; output: the kernel objects that this node
 * wants, as text. See README.md. With --rewrite it writes the output into the files instead of
 * comparing it. */
#include "base/text.h"
#include "core/wanted/compile.h"
#include "core/wanted/wanted.h"
#include "reconcile/node_facts.h"
#include "decode/yaml/document.h"
#include "decode/object/object.h"
#include "fake/fake_kernel.h"
#include "fake/tell.h"

#include <dirent.h>
#include <stdio.h>
#include <string.h>

#define CASE "#### "
#define LINE "#= "

static const char *const node_ips[] = { "198.51.100.1", "2001:db8:3::1", "192.0.2.1" };

struct world {
	struct model *model;
	struct text said;
};

static void take_object(void *ctx, struct json_t *tree, unsigned index)
{
	struct world *w = ctx;
	struct object_error error;
	struct change change;

	(void)index;
	if (kube_object_decode(tree, &change, &error) == OBJECT_OK)
		tell_model(w->model, &change);
	if (*error.reason)
		text_add(&w->said, "%s %s: %s%s%s\n", error.kind, error.name, error.path, *error.path ? " " : "", error.reason);
}

static void tell_vs(struct text *to, const struct wanted_vs *vs)
{
	char text[VS_TEXT], rs[RS_TEXT], element[ELEMENT_TEXT];

	text_add(to, "%s %s", vs_format(&vs->key, text), exposure_word(vs->exposure));
	if (vs->exposure != EXPOSURE_HOST)
		text_add(to, "%s ->%s", vs->steered ? " (steered)" : vs->by_key ? "" : " (bound)", vs->n_rs ? "" : " nobody");
	for (size_t i = 0; i < vs->n_rs; i++)
		text_add(to, " %s", rs_format(&vs->rs[i].key, rs));
	text_add(to, "%s", vs->inside_only ? " for pods and the node" : "");
	text_add(to, "%s\n", vs->attrs.timeout_s ? " with affinity" : "");
	for (size_t i = 0; i < vs->n_elements; i++)
		if (vs->elements[i].kind != ELEMENT_NODE_PORT)
			text_add(to, "  %s { %s }\n", element_word(vs->elements[i].kind), element_format(&vs->elements[i], element));
}

static void tell(struct world *w, const struct node_facts *facts)
{
	struct service_entry *s;
	char ip[IP_TEXT];

	while ((s = model_next_dirty(w->model))) {
		struct compiled *c = compile(s, facts);

		for (size_t i = 0; i < c->n_vss; i++)
			tell_vs(&w->said, &c->vss[i]);
		for (size_t i = 0; i < c->n_refused; i++)
			text_add(&w->said, "%s is refused: %s\n", ip_format(&c->refused[i].ip, ip), c->refused[i].why);
		if (c->health_port)
			text_add(&w->said, "health check on port %u: %u endpoints here by IPv4, %u by IPv6\n", c->health_port, c->ready_here[0],
				 c->ready_here[1]);
		compiled_free(c);
	}
}

static struct ip address(const char *text)
{
	struct ip ip;

	if (ip_parse(text, &ip) < 0)
		abort();
	return ip;
}

/* The kernel objects that node n1 wants for these manifests. owned: free() */
static char *wants(const char *manifests)
{
	struct change server = { .kind = CHANGE_API_SERVER, .api_server = { address("203.0.113.6"), .port = 6443 } };
	const struct taken resolver = { .ip = address("203.0.113.53"), .owner = "a DNS server of this node", .allow_lb = true };
	struct world w = { .model = model_new() };
	struct fake_kernel *fake = fake_kernel_new();
	struct facts_options options = { .node = "n1", .sched = "rr", .drain = { .tcp = true, .limit_ms = -1, .gone_limit_ms = -1 },
					       .traffic = kernel_traffic_standard, .taken = &resolver, .n_taken = 1 };
	struct document_error error;
	struct facts facts;
	struct err err;
	unsigned changes;

	for (size_t i = 0; i < ARRAY_SIZE(node_ips); i++) {
		struct ip ip = address(node_ips[i]);

		if (fake_node_ip(fake, &ip, true) < 0)
			abort();
	}
	text_add(&w.said, "%s", "");
	if (document_parse(manifests, strlen(manifests), false, take_object, &w, &error) < 0)
		text_add(&w.said, "%u:%u: %s\n", error.line, error.column, error.reason);
	tell_model(w.model, &server);
	options.traffic.pod_cidrs[options.traffic.n_pod_cidrs++] = (struct cidr){ address("10.1.0.0"), 16 };
	facts_init(&facts, &options);
	if (facts_update(&facts, fake_port(fake), w.model, &changes, &err) < 0)
		abort();
	tell(&w, &facts.now);
	facts_fini(&facts);
	model_free(w.model);
	fake_kernel_free(fake);
	return w.said.s;
}

/* The lines of text that begin with LINE, without that prefix; or all other lines. */
static char *lines(const char *text, bool expected)
{
	struct text found = { 0 };

	text_add(&found, "%s", "");
	for (const char *next; *text; text = next) {
		size_t n = strcspn(text, "\n");

		next = text + n + (text[n] == '\n');
		if ((strncmp(text, LINE, strlen(LINE)) == 0) == expected)
			text_add_bytes(&found, text + (expected ? strlen(LINE) : 0), (size_t)(next - text) - (expected ? strlen(LINE) : 0));
	}
	return found.s;
}

/* Writes the case with the actual output to ret. */
static void rewrite(const char *text, const char *got, struct text *ret)
{
	CLEANUP(free_p) char *rest = lines(text, false);
	size_t n = strlen(rest);

	while (n > 1 && rest[n - 1] == '\n' && rest[n - 2] == '\n')
		rest[--n] = 0;
	text_add(ret, "%s", rest);
	for (size_t len; *got; got += len) {
		len = strcspn(got, "\n") + 1;
		text_add(ret, LINE "%.*s", (int)len, got);
	}
	text_add(ret, "\n");
}

static int play(const char *path, const char *file, bool rewriting, int *failed)
{
	CLEANUP(free_p) char *text = xzalloc(1 << 20), *prelude = NULL;
	FILE *f = fopen(path, "re");
	struct text now = { 0 };
	char *at = text;
	int passed = 0;

	if (!f || fread(text, 1, (1 << 20) - 1, f) == 0)
		abort();
	(void)fclose(f);
	while (at) {
		char *next = strstr(at + 1, "\n" CASE);
		CLEANUP(free_p) char *one = NULL, *whole = NULL, *got = NULL, *expected = NULL;

		one = next ? xfmt("%.*s", (int)(next + 1 - at), at) : xstrdup(at);
		at = next ? next + 1 : NULL;
		if (!prelude) {
			prelude = xstrdup(one);
			text_add(&now, "%s", one);
			continue;
		}
		whole = xfmt("%s---\n%s", prelude, one);
		got = wants(whole);
		expected = lines(one, true);
		rewrite(one, got, &now);
		if (strcmp(got, expected) == 0) {
			passed++;
			continue;
		}
		++*failed;
		if (!rewriting)
			printf("FAIL %s: %.*s\n-- expected\n%s-- got\n%s", file, (int)strcspn(one, "\n"), one, expected, got);
	}
	f = rewriting ? fopen(path, "we") : NULL;
	if (f) {
		size_t n = now.n;

		while (n > 1 && now.s[n - 1] == '\n' && now.s[n - 2] == '\n')
			n--;
		(void)fwrite(now.s, 1, n, f);
		(void)fclose(f);
	}
	text_fini(&now);
	return passed;
}

int main(int argc, char **argv)
{
	bool rewriting = argc > 2 && strcmp(argv[2], "--rewrite") == 0;
	struct dirent **names;
	int n = argc > 1 ? scandir(argv[1], &names, NULL, alphasort) : -1, passed = 0, failed = 0;

	if (n < 0) {
		(void)fprintf(stderr, "usage: wanted DIR [--rewrite]\n");
		return 2;
	}
	for (int i = 0; i < n; i++) {
		const char *dot = strrchr(names[i]->d_name, '.');

		if (dot && strcmp(dot, ".yaml") == 0) {
			CLEANUP(free_p) char *path = xfmt("%s/%s", argv[1], names[i]->d_name);

			passed += play(path, names[i]->d_name, rewriting, &failed);
		}
		free(names[i]);
	}
	free(names);
	printf("%d passed, %d failed\n", passed, rewriting ? 0 : failed);
	return rewriting ? 0 : failed || !passed;
}
