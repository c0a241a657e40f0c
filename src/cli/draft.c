/* Writes the YAML, and reads it again to find what sluice would not accept. */
#include "cli/draft.h"

#include "decode/object/object.h"
#include "decode/yaml/document.h"

#include <errno.h>
#include <string.h>
#include <sys/socket.h>

#define DNS_PORT 53

/* Adds the character at value, which is UTF-8, as an escape of YAML. Returns its length. */
static size_t add_escape(struct text *ret, const char *value)
{
	const unsigned char *bytes = (const unsigned char *)value;
	uint32_t code = *bytes;
	size_t n = 1;

	if (code >= 0xc0) {
		for (; n < 4 && (bytes[n] & 0xc0) == 0x80; n++)
			code = code << 6 | (bytes[n] & 0x3f);
		code &= (1U << (5 * n + 1)) - 1;
	}
	text_add(ret, code > 0xffff ? "\\U%08x" : "\\u%04x", code);
	return n;
}

/* In quotes, unless YAML reads it as a string anyway. The result is printable ASCII. */
static void add_value(struct text *ret, const char *value)
{
	static const char *const others[] = { "y", "n", "yes", "no", "on", "off", "true", "false", "null" };
	bool plain = *value >= 'a' && *value <= 'z' && !value[strspn(value, "abcdefghijklmnopqrstuvwxyz0123456789-")];

	for (size_t i = 0; i < ARRAY_SIZE(others); i++)
		plain = plain && strcmp(value, others[i]) != 0;
	text_add(ret, "%s", plain ? "" : "\"");
	while (*value) {
		if (*value < ' ' || *value > '~') {
			value += add_escape(ret, value);
			continue;
		}
		if (*value == '"' || *value == '\\')
			text_add(ret, "\\");
		text_add_bytes(ret, value++, 1);
	}
	text_add(ret, "%s", plain ? "" : "\"");
}

void draft_annotate(struct draft *draft, const char *key, const char *value)
{
	if (!value || !*value)
		return;
	text_add(&draft->annotations, "    sluice/%s: ", key);
	add_value(&draft->annotations, value);
	text_add(&draft->annotations, "\n");
}

void draft_check(struct draft *draft, const char *check, bool off)
{
	const char *usual = draft->vs.proto == PROTO_TCP ? "tcp" : draft->vs.port == DNS_PORT ? "dns" : "udp";

	if (!check && draft->vs.proto == PROTO_SCTP)
		return;
	text_add(&draft->annotations, "    %ssluice/health-check: ", off ? "# " : "");
	add_value(&draft->annotations, check ? check : usual);
	text_add(&draft->annotations, "%s\n", draft->brief ? "" : "   # a backend that fails this gets no new connections");
}

static const char *protocol_word(uint8_t proto)
{
	return proto == PROTO_UDP ? "UDP" : proto == PROTO_SCTP ? "SCTP" : "TCP";
}

static void add_ports(const struct draft *d, const char *indent, uint16_t port, struct text *ret)
{
	const char *protocol = protocol_word(d->vs.proto);

	if (d->brief)
		text_add(ret, "%sports: [{port: %u, protocol: %s}]\n", indent, port, protocol);
	else
		text_add(ret, "%sports:\n%s- port: %u\n%s  protocol: %s\n", indent, indent, port, indent, protocol);
}

static void add_service(const struct draft *d, struct text *ret)
{
	char ip[IP_TEXT];

	text_add(ret, "apiVersion: v1\nkind: Service\nmetadata:\n  name: ");
	add_value(ret, d->name);
	text_add(ret, "\n%s%s", d->annotations.n ? "  annotations:\n" : "", text_str(&d->annotations));
	text_add(ret, "spec:\n  clusterIP: \"%s\"%s\n", ip_format(&d->vs.ip, ip),
		 d->brief ? "" : "   # clients connect to this address: you choose it");
	add_ports(d, "  ", d->vs.port, ret);
	if (d->affinity_s)
		text_add(ret, "  sessionAffinity: ClientIP\n  sessionAffinityConfig: {clientIP: {timeoutSeconds: %u}}\n",
			 d->affinity_s);
}

/* All endpoints of a slice have the same port and weight, and all are backups or none. */
static bool share_slice(const struct draft_backend *a, const struct draft_backend *b)
{
	return a->key.port == b->key.port && a->weight == b->weight && a->backup == b->backup;
}

static void add_slice(const struct draft *d, const struct draft_backend *first, size_t number, struct text *ret)
{
	CLEANUP(free_p) char *name = xfmt("%s-%zu", d->name, number);
	char ip[IP_TEXT];

	text_add(ret, "---\napiVersion: discovery.k8s.io/v1\nkind: EndpointSlice\nmetadata:\n  name: ");
	add_value(ret, name);
	text_add(ret, "\n  labels:%skubernetes.io/service-name: ", d->brief ? " {" : "\n    ");
	add_value(ret, d->name);
	text_add(ret, "%s\n", d->brief ? "}" : "   # the Service that these backends belong to");
	if (first->backup)
		text_add(ret, "  annotations: {sluice/backup: \"true\"}\n");
	else if (first->weight != 1)
		text_add(ret, "  annotations: {sluice/weight: \"%u\"}\n", first->weight);
	text_add(ret, "addressType: %s\n", d->vs.ip.family == AF_INET6 ? "IPv6" : "IPv4");
	add_ports(d, "", first->key.port, ret);
	text_add(ret, "endpoints:\n");
	for (const struct draft_backend *b = first; b < d->backends.v + d->backends.n; b++)
		if (share_slice(b, first))
			text_add(ret, "- addresses: [\"%s\"]\n", ip_format(&b->key.ip, ip));
}

static bool begins_slice(const struct draft *d, size_t at)
{
	for (size_t i = 0; i < at; i++)
		if (share_slice(&d->backends.v[i], &d->backends.v[at]))
			return false;
	return true;
}

static void keep_first(void *ctx, const struct object_error *error)
{
	struct err *first = ctx;

	if (!*first->text)
		(void)err_set(first, -EINVAL, "%s%s%s", error->path, *error->path ? " " : "", error->reason);
}

static void check_object(void *ctx, struct json_t *tree, unsigned index)
{
	struct object_error error;
	struct change change;

	if (kube_object_decode(tree, &change, &error) != OBJECT_OK || *error.reason)
		keep_first(ctx, &error);
	kube_object_wrong(&change, &error, keep_first, ctx);
	change_fini(&change);
}

int draft_write(const struct draft *draft, struct text *ret, struct err *err)
{
	const size_t from = ret->n;
	struct document_error error;
	struct err first = { "" };
	size_t n_slices = 0;

	add_service(draft, ret);
	for (size_t i = 0; i < draft->backends.n; i++)
		if (begins_slice(draft, i))
			add_slice(draft, &draft->backends.v[i], ++n_slices, ret);
	if (document_parse(ret->s + from, ret->n - from, false, check_object, &first, &error) < 0)
		return err_set(err, -EINVAL, "%s", error.reason);
	return *first.text ? err_set(err, -EINVAL, "%s", first.text) : 0;
}

void draft_fini(struct draft *draft)
{
	text_fini(&draft->annotations);
	free(draft->backends.v);
}
