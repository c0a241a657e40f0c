/* Reads the single values of a short file as people type them, and words their mistakes. */
#include "decode/short/parts.h"

#include "base/near_word.h"
#include "core/model/server_names.h"
#include "decode/object/parts.h"
#include "decode/yaml/document.h"

#include <stdio.h>
#include <string.h>
#include <sys/socket.h>

#define BLANKS " \t\r\n"

size_t short_count(const struct field *list)
{
	if (json_is_array(list->json))
		return json_array_size(list->json);
	return list->json ? 1 : 0;
}

struct field short_item(const struct field *list, size_t i)
{
	return json_is_array(list->json) ? field_item(list, i) : *list;
}

bool short_each_key(struct short_document *d, const struct field *mapping,
		    bool (*read)(struct short_document *d, const struct field *f))
{
	const json_t *value;
	const char *key;

	json_object_foreach((json_t *)mapping->json, key, value) {
		const struct field f = field_key(mapping, key);

		if (!read(d, &f))
			return false;
	}
	return true;
}

static char *trim(char *text)
{
	for (size_t n = strlen(text); n && strchr(BLANKS, text[n - 1]); n--)
		text[n - 1] = 0;
	return text + strspn(text, BLANKS);
}

char *short_word(const struct field *f, struct arena *arena)
{
	char number[32] = "";

	if (json_is_string(f->json) && json_string_length(f->json) <= SHORT_TEXT_MAX)
		return trim(arena_strdup(arena, json_string_value(f->json)));
	if (json_is_integer(f->json))
		(void)snprintf(number, sizeof(number), "%" JSON_INTEGER_FORMAT, json_integer_value(f->json));
	return arena_strdup(arena, json_is_false(f->json) ? "false" : number);
}

char *short_split(char *word, char separator)
{
	char *at = strchr(word, separator);

	if (!at)
		return NULL;
	*at = 0;
	(void)trim(word);
	return trim(at + 1);
}

/* A leading 0 would be octal in a long file. */
bool short_port_number(const char *text, uint16_t *ret)
{
	char *end;
	const unsigned long number = strtoul(text, &end, 10);

	*ret = (uint16_t)number;
	return *text >= '1' && *text <= '9' && !*end && number <= UINT16_MAX;
}

static const char *address_hint(const char *word)
{
	struct rs_key with_port;

	if (strchr(word, '/'))
		return ": leave out the / and all after it";
	if (rs_parse(word, &with_port) == 0)
		return ": a port belongs in `ports` or `servers` of a Service";
	if (strchr(word, '='))
		return ": a weight belongs in `servers` of a Service";
	return server_name_valid(word) ? ", and sluice looks up no host names" : "";
}

bool short_add_address(struct short_document *d, const struct field *f, const struct ip *ip, struct ip ret[2])
{
	if (kube_address_flaw(ip))
		return short_bad_value(d, f, "is %s: it cannot be used here", kube_address_flaw(ip));
	if (ret[ip->family == AF_INET6].family)
		return short_bad_value(d, f, "is a second address of its IP family: it needs an entry of its own");
	ret[ip->family == AF_INET6] = *ip;
	return true;
}

bool short_addresses(struct short_document *d, const struct field *list, struct ip ret[2])
{
	if (!short_count(list))
		return short_bad_key(d, list, "needs an IP address");
	for (size_t i = 0; i < short_count(list); i++) {
		const struct field item = short_item(list, i);
		const char *word = short_word(&item, d->arena);
		struct ip ip;

		if (ip_parse(word, &ip) < 0)
			return short_bad_value(d, &item, "is not an IP address%s", address_hint(word));
		if (!short_add_address(d, &item, &ip, ret))
			return false;
	}
	return true;
}

/* For values that YAML reads otherwise than their author does. */
static const char *syntax_hint(const json_t *value)
{
	if (json_is_object(value))
		return ". Put no blank after a colon, and quote a value that ends with one";
	if (json_is_string(value) && strchr(json_string_value(value), ','))
		return ". A list needs brackets: [a, b]";
	return "";
}

bool short_bad_value(struct short_document *d, const struct field *f, const char *fmt, ...)
{
	CLEANUP(free_p) char *what = NULL;
	char shown[FIELD_SHOW];
	va_list ap;

	va_start(ap, fmt);
	what = xvfmt(fmt, ap);
	va_end(ap);
	if (json_is_object(f->json))
		return field_bad(f, &d->error, "a \"key: value\" %s%s", what, syntax_hint(f->json));
	return field_bad(f, &d->error, "%s %s%s", f->json ? field_show(f->json, shown) : "an empty value", what,
			 syntax_hint(f->json));
}

bool short_bad_key(struct short_document *d, const struct field *f, const char *fmt, ...)
{
	json_auto_t *key = json_string(f->key);
	CLEANUP(free_p) char *what = NULL;
	char shown[FIELD_SHOW];
	size_t n;
	va_list ap;

	va_start(ap, fmt);
	what = xvfmt(fmt, ap);
	va_end(ap);
	(void)field_bad(f, &d->error, "%s %s", field_show(key, shown), what);
	n = strlen(d->error.path);
	(void)snprintf(d->error.path + n, sizeof(d->error.path) - n, "%s", DOCUMENT_AT_KEY);
	return false;
}

const char *short_nearer(const char *word, const char *best, const char *candidate)
{
	if (!word_is_near(word, candidate))
		return best;
	return !best || word_distance(word, candidate) < word_distance(word, best) ? candidate : best;
}
