/* Turns the sections of ldirectord.cf into virtual servers with their real servers and fallback. */
#include "cli/export/ldirectord.h"

#include "cli/export/ldirectord_check.h"

#include <sys/socket.h>

#define BLANKS " \t"
#define DNS_PORT 53
#define SERVERS_MAX 200000 /* in a file; one range of addresses can name billions */

struct reader {
	struct ldirectord_file file;
	const struct lvs_lookups *lookups;
	struct ldirectord_times times; /* these and the next four: from the global section */
	bool forks, quiescent;
	const struct lvs_server *fallback, *fallback6;
	bool in_maintenance; /* some server is out by a file in maintenancedir */
	size_t n_servers;
};

/* A virtual server while it is read. */
struct virtual_reading {
	uint8_t family;
	bool quiescent;
	struct ldirectord_checker checker;
	VEC(struct lvs_server) servers;
};

bool ldirectord_recognize(const char *text)
{
	CLEANUP(ldirectord_file_fini) struct ldirectord_file file = { 0 };

	ldirectord_parse(&file, text);
	return file.virtuals.n;
}

/* The word at *at, and moves past the blanks after it. owned: free() */
static char *take_word(const char **at)
{
	const size_t n = strcspn(*at, BLANKS);
	char *word = xfmt("%.*s", (int)n, *at);

	*at += n + strspn(*at + n, BLANKS);
	return word;
}

/* "192.0.2.1", "[2001:db8::1]" or a name. Changes text. */
static bool parse_host(const struct reader *r, char *text, uint8_t family, struct ip *ret)
{
	const size_t n = strlen(text);

	if (*text == '[' && text[n - 1] == ']') {
		text[n - 1] = 0;
		text++;
	}
	if (ip_parse(text, ret) == 0)
		return ret->family == family;
	return *text && r->lookups->host(text, family, ret);
}

/* Takes ":80" or ":http" off the end of text. Without one, the port is 0. */
static bool cut_port(const struct reader *r, char *text, uint16_t *ret)
{
	char *colon = strrchr(text, ':');
	uint32_t number;

	*ret = 0;
	if (!colon || strchr(colon, ']'))
		return true;
	*colon = 0;
	if (!lvs_number(colon + 1, UINT16_MAX, &number))
		return r->lookups->port(colon + 1, ret);
	*ret = (uint16_t)number;
	return true;
}

static bool take_method(const char **at, struct forwarding *ret)
{
	CLEANUP(free_p) char *word = take_word(at);

	if (strcmp(word, "masq") == 0)
		ret->method = FORWARD_MASQUERADE;
	else if (strcmp(word, "gate") == 0)
		ret->method = FORWARD_ROUTE;
	else if (strcmp(word, "ipip") == 0)
		ret->method = FORWARD_IPIP;
	else
		return false;
	return true;
}

/* "HOST[:PORT] [gate|masq|ipip]". NULL: there is none. */
static const struct lvs_server *read_fallback(const struct reader *r, const struct section *section, uint8_t family)
{
	const struct directive *d = section_find(section, family == AF_INET6 ? "fallback6" : "fallback");
	struct lvs_server server = { .weight = 1, .forwarding.method = FORWARD_ROUTE };
	CLEANUP(free_p) char *host = NULL;
	const char *at;

	if (!d)
		return NULL;
	at = d->value;
	host = take_word(&at);
	if (cut_port(r, host, &server.key.port) && parse_host(r, host, family, &server.key.ip) &&
	    (!*at || take_method(&at, &server.forwarding)))
		return arena_dup(r->file.arena, &server, sizeof(server));
	ldirectord_lose(&r->file, d, LVS_UNREADABLE);
	return NULL;
}

/* "HOST[:PORT]" or "FIRST->LAST[:PORT]" */
static bool take_hosts(const struct reader *r, const char **at, uint8_t family, struct lvs_range *ret)
{
	CLEANUP(free_p) char *first = take_word(at);
	char *arrow;

	if (!cut_port(r, first, &ret->port))
		return false;
	arrow = strstr(first, "->");
	if (arrow)
		*arrow = 0;
	if (!parse_host(r, first, family, &ret->first))
		return false;
	ret->last = ret->first;
	return !arrow ||
	       (family == AF_INET && parse_host(r, arrow + 2, family, &ret->last) && ip_cmp(&ret->first, &ret->last) <= 0);
}

/* Splits `"REQUEST", "RECEIVE" …` in place, at the last quotes that fit. Returns what follows; NULL: it has another form. */
static const char *split_request(char *text, struct ldirectord_request *ret)
{
	char *end = strrchr(text, '"');

	for (char *at = end; at-- > text + 1;) {
		const char *receive;

		if (at[0] != '"' || (at[1] != ',' && at[1] != ' '))
			continue;
		receive = at + 2 + strspn(at + 2, BLANKS);
		if (*receive != '"' || receive == end)
			continue;
		*at = *end = 0;
		ret->request = text + 1;
		ret->receive = receive + 1;
		return end + 1 + strspn(end + 1, BLANKS);
	}
	return NULL;
}

/* What follows the method: [WEIGHT] ["REQUEST", "RECEIVE"] [l:N] [u:N] */
static bool take_options(const char *at, const struct directive *d, const struct ldirectord_checker *checker,
			 struct lvs_server *server)
{
	struct ldirectord_request request = checker->request;
	CLEANUP(free_p) char *weight = NULL, *quoted = NULL;

	if (*at >= '0' && *at <= '9') {
		weight = take_word(&at);
		if (!lvs_number(weight, INT32_MAX, &server->weight))
			return false;
	}
	if (*at == '"') {
		quoted = xstrdup(at);
		request.place = d;
		at = split_request(quoted, &request);
		if (!at)
			return false;
	}
	while (*at) {
		CLEANUP(free_p) char *word = take_word(&at);
		uint32_t limit;

		if ((*word != 'l' && *word != 'u') || word[1] != ':' || !lvs_number(word + 2, UINT32_MAX, &limit))
			return false;
		if (limit)
			server->limited = true;
	}
	ldirectord_check_fill(checker, &request, server);
	return true;
}

static void next_address(struct ip *ip)
{
	for (size_t i = ip_size(ip); i-- && !++ip->bytes[i];)
		continue;
}

static void read_real(struct reader *r, const struct directive *d, struct virtual_reading *v)
{
	struct lvs_server server = { .weight = 1, .stays_in_table = v->quiescent };
	const char *at = d->value;
	const size_t n_before = v->servers.n;
	struct lvs_range hosts;

	if (!take_hosts(r, &at, v->family, &hosts)) {
		ldirectord_lose(&r->file, d, "its address or port is wrong, or cannot be resolved");
		return;
	}
	server.key = (struct rs_key){ .ip = hosts.first, .port = hosts.port };
	if (!take_method(&at, &server.forwarding) || !take_options(at, d, &v->checker, &server)) {
		ldirectord_lose(&r->file, d, LVS_UNREADABLE);
		return;
	}
	if (r->in_maintenance && server.checking == LVS_CHECKED)
		server.checking = LVS_WEAKER;
	for (; r->n_servers < SERVERS_MAX; next_address(&server.key.ip)) {
		r->n_servers++;
		*vec_push(&v->servers) = server;
		if (ip_equal(&server.key.ip, &hosts.last))
			return;
	}
	v->servers.n = n_before; /* a part of a mistyped range is of no use */
	ldirectord_lose(&r->file, d, "sluice reads up to 200,000 servers: check the ranges");
}

static bool take_address(const struct reader *r, const struct section *section, uint8_t family, struct lvs_virtual *virtual)
{
	const struct directive *head = &section->list.v[0], *protocol = section_find(section, "protocol");
	const char *at = head->value;
	CLEANUP(free_p) char *host = take_word(&at);
	struct lvs_range range = { 0 };

	if (lvs_number(host, UINT32_MAX, &range.mark)) {
		virtual->ranges = arena_dup(r->file.arena, &range, sizeof(range));
		virtual->n_ranges = range.mark ? 1 : 0;
		return true;
	}
	if (!cut_port(r, host, &range.port) || !parse_host(r, host, family, &range.first)) {
		ldirectord_lose(&r->file, head, "its address or port is wrong, or cannot be resolved");
		return false;
	}
	range.last = range.first;
	virtual->ranges = arena_dup(r->file.arena, &range, sizeof(range));
	virtual->n_ranges = 1;
	virtual->proto = range.port == DNS_PORT ? PROTO_UDP : PROTO_TCP;
	if (protocol && proto_parse(protocol->value, &virtual->proto) < 0)
		ldirectord_lose(&r->file, protocol, LVS_UNREADABLE);
	return true;
}

static bool says_yes(const struct section *section, const char *keyword, bool usual)
{
	const struct directive *d = section_find(section, keyword);

	return d ? strcmp(d->value, "yes") == 0 : usual;
}

static void read_virtual(struct reader *r, const struct section *section, struct lvs_conf *conf)
{
	const bool ipv6 = strcmp(section->list.v[0].keyword, "virtual6") == 0;
	CLEANUP(free_p) char *place = xfmt("%s:%u", r->file.path, section->list.v[0].line);
	struct virtual_reading v = { .family = ipv6 ? AF_INET6 : AF_INET,
				     .quiescent = says_yes(section, "quiescent", r->quiescent) };
	struct lvs_virtual virtual = { .place = arena_strdup(conf->arena, place) };
	bool has_mark;

	if (!take_address(r, section, v.family, &virtual))
		return;
	has_mark = virtual.n_ranges && virtual.ranges->mark;
	v.checker = ldirectord_checker_read(&r->file, section, virtual.proto, virtual.n_ranges ? virtual.ranges->port : 0,
					    r->times, r->forks);
	for (size_t i = 0; i < section->list.n; i++)
		if (lvs_listed(" real real6 ", section->list.v[i].keyword))
			read_real(r, &section->list.v[i], &v);
	for (size_t i = 0; i < v.servers.n; i++)
		v.servers.v[i].keeps_port = has_mark;
	if (v.servers.n)
		virtual.servers = arena_dup(conf->arena, v.servers.v, v.servers.n * sizeof(*v.servers.v));
	virtual.n_servers = v.servers.n;
	virtual.sorry = read_fallback(r, section, v.family);
	if (!virtual.sorry)
		virtual.sorry = ipv6 ? r->fallback6 : r->fallback;
	if (virtual.sorry && has_mark) {
		struct lvs_server *own = arena_dup(conf->arena, virtual.sorry, sizeof(*own));

		own->keeps_port = true;
		virtual.sorry = own;
	}
	*vec_push(&conf->virtuals) = virtual;
	free(v.servers.v);
}

/* A server that such a file keeps out would pass its check, and return. */
static void read_maintenance(struct reader *r)
{
	const struct directive *d = section_find(&r->file.global, "maintenancedir");
	CLEANUP(free_p) char *pattern = NULL;
	glob_t found = { 0 };

	if (!d)
		return;
	pattern = xfmt("%s/*", d->value);
	r->lookups->files(pattern, &found);
	r->in_maintenance = found.gl_pathc;
	globfree(&found);
	if (r->in_maintenance)
		ldirectord_lose(&r->file, d, "it has files, and their servers would return. End that maintenance first");
	else
		ldirectord_advise(&r->file, d, "maintenancedir is not exported: use `sluice drain`");
}

void ldirectord_read(const char *path, const char *text, const struct lvs_lookups *lookups, struct lvs_conf *conf,
		     struct notes *notes)
{
	struct reader r = { .file = { .path = path, .arena = conf->arena, .notes = notes }, .lookups = lookups };
	const struct section *global = &r.file.global;

	ldirectord_parse(&r.file, text);
	ldirectord_note_unknown(&r.file);
	r.times = ldirectord_times_read(&r.file, global);
	r.forks = says_yes(global, "fork", false);
	r.quiescent = says_yes(global, "quiescent", false);
	r.fallback = read_fallback(&r, global, AF_INET);
	r.fallback6 = read_fallback(&r, global, AF_INET6);
	read_maintenance(&r);
	for (size_t i = 0; i < r.file.virtuals.n; i++)
		read_virtual(&r, &r.file.virtuals.v[i], conf);
	ldirectord_file_fini(&r.file);
}
