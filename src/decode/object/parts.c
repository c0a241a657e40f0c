/* What several decoders need: mistakes, addresses, protocols, names of ports. */
#include "decode/object/parts.h"

#include "decode/object/dns_name.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>

enum object_result object_note(struct object_error *error, enum object_result result, const char *fmt, ...)
{
	va_list ap;

	va_start(ap, fmt);
	(void)vsnprintf(error->reason, sizeof(error->reason), fmt, ap);
	va_end(ap);
	return result;
}

void object_mistake(const struct field *f, struct object_error *mistake, const char *what, const char *result)
{
	size_t n = strlen(mistake->reason);
	char shown[FIELD_SHOW];

	if (n == 0)
		(void)field_bad(f, mistake, "%s, is %s: %s", what, field_show(f->json, shown), result);
	else if (f->key)
		(void)snprintf(mistake->reason + n, sizeof(mistake->reason) - n, "; %.60s %s", f->key, what);
	else
		(void)snprintf(mistake->reason + n, sizeof(mistake->reason) - n, "; %s %s", field_show(f->json, shown), what);
}

bool object_ignore(struct object_error *error, struct object_error *mistake)
{
	size_t n = strlen(error->reason);

	if (!mistake)
		return false;
	(void)snprintf(error->reason + n, sizeof(error->reason) - n, ": ignored");
	if (!*mistake->reason)
		*mistake = *error;
	*error->path = *error->reason = 0;
	return true;
}

bool object_word(const struct field *f, const char *const words[], size_t n, size_t *ret_word, struct object_error *error,
		 struct object_error *mistake)
{
	return field_word(f, words, n, ret_word, error) || (json_is_string(f->json) && object_ignore(error, mistake));
}

bool kube_is_foreign(const char *version)
{
	const char *slash = strchr(version, '/'), *dot = strchr(version, '.');

	return slash && dot && dot < slash && !strstr(version, "k8s.io");
}

const char *kube_skip_label(const struct kube_meta *meta)
{
	static const char *const labels[] = { "service.kubernetes.io/headless", "service.kubernetes.io/service-proxy-name" };

	for (size_t i = 0; i < ARRAY_SIZE(labels); i++)
		if (json_object_get(meta->labels.json, labels[i])) /* with any value */
			return labels[i];
	return NULL;
}

/* Why a server cannot have this address; NULL: it can. */
const char *kube_address_flaw(const struct ip *ip)
{
	static const uint8_t ones[4] = { 0xff, 0xff, 0xff, 0xff };

	if (ip_is_unspecified(ip))
		return "the unspecified address";
	if (ip_is_loopback(ip))
		return "a loopback address";
	if (ip_is_multicast(ip))
		return "a multicast address";
	if (ip_is_link_local(ip))
		return "a link-local address";
	if (ip->family == AF_INET && memcmp(ip->bytes, ones, 4) == 0)
		return "the broadcast address";
	if (ip->family == AF_INET && ip->bytes[0] == 0)
		return "an address of this network (0.0.0.0/8)";
	return NULL;
}

bool kube_address(const struct field *f, struct ip *ret_ip, struct object_error *error)
{
	char shown[FIELD_SHOW];
	const char *text, *why;
	struct ip ip;

	if (!field_text(f, &text, error))
		return false;
	if (!text || ip_parse(text, &ip) < 0)
		return field_bad(f, error, "must be an IP address, is %s", field_show(f->json, shown));
	why = kube_address_flaw(&ip);
	if (why)
		return field_bad(f, error, "is %s, %s: it cannot be used here", text, why);
	*ret_ip = ip;
	return true;
}

bool kube_protocol(const struct field *f, uint8_t *ret_proto, struct object_error *error)
{
	char shown[FIELD_SHOW];
	const char *text;

	if (!field_text(f, &text, error))
		return false;
	*ret_proto = PROTO_TCP;
	if (text && *text && proto_parse(text, ret_proto) < 0)
		return field_bad(f, error, "must be TCP, UDP or SCTP, is %s", field_show(f->json, shown));
	return true;
}

size_t kube_ports_size(const struct field *ports, size_t each, size_t most)
{
	size_t n = json_array_size(ports->json), size = arena_whole(n * each);

	for (size_t i = 0; i < n && n <= most; i++)
		size += json_string_length(json_object_get(json_array_get(ports->json, i), "name")) + 1;
	return n <= most ? size : 0;
}

bool kube_port_name(const struct field *f, const char **ret_name, struct object_error *error)
{
	char shown[FIELD_SHOW];
	const char *text;

	if (!field_text(f, &text, error))
		return false;
	if (text && *text && !dns_label(text))
		return field_bad(f, error, "must be a DNS label (a-z, 0-9 and -), is %s", field_show(f->json, shown));
	*ret_name = text ? text : "";
	return true;
}
