/* The defaults, and what each service sends and accepts, are those of ldirectord 4.12. */
#include "cli/export/ldirectord_check.h"

#define SECONDS_MAX 86400
#define INTERVAL_S 10
#define CONNECT_S 5
#define NEGOTIATE_S 30

/* A virtual server without `service` has the one of its port. */
static const struct service_row {
	const char *name;
	uint16_t port;
	enum ldirectord_probe probe;
	const char *greeting;
} services[] = {
	{ "none", 0, PROBE_NONE, NULL },
	{ "simpletcp", 0, PROBE_SIMPLE, NULL },
	{ "http", 80, PROBE_HTTP, NULL },
	{ "https", 443, PROBE_HTTP, NULL },
	{ "dns", 53, PROBE_DNS, NULL },
	{ "smtp", 25, PROBE_GREETING, "220" },
	{ "submission", 587, PROBE_GREETING, "220" },
	{ "pop", 110, PROBE_GREETING, "+OK" },
	{ "imap", 143, PROBE_GREETING, "* OK" },
	{ "ftp", 21, PROBE_LOST, NULL },
	{ "nntp", 119, PROBE_LOST, NULL },
	{ "ldap", 389, PROBE_LOST, NULL },
	{ "ldaps", 636, PROBE_LOST, NULL },
	{ "imaps", 993, PROBE_LOST, NULL },
	{ "pops", 995, PROBE_LOST, NULL },
	{ "oracle", 1521, PROBE_LOST, NULL },
	{ "radius", 1812, PROBE_LOST, NULL },
	{ "http_proxy", 3128, PROBE_LOST, NULL },
	{ "mysql", 3306, PROBE_LOST, NULL },
	{ "sip", 5060, PROBE_LOST, NULL },
	{ "pgsql", 5432, PROBE_LOST, NULL },
};

static const struct service_row *service_of(const struct directive *named, uint16_t port)
{
	static const struct service_row unknown = { "unknown", 0, PROBE_LOST, NULL };

	for (size_t i = 0; i < ARRAY_SIZE(services); i++)
		if (named ? strcmp(named->value, services[i].name) == 0 : port == services[i].port)
			return &services[i];
	return named ? &unknown : &services[0];
}

struct ldirectord_times ldirectord_times_read(const struct ldirectord_file *file, const struct section *section)
{
	struct ldirectord_times times;

	times.interval = section_number(file, section, "checkinterval", SECONDS_MAX);
	times.connect = section_number(file, section, "checktimeout", SECONDS_MAX);
	times.negotiate = section_number(file, section, "negotiatetimeout", SECONDS_MAX);
	times.failures = section_number(file, section, "failurecount", INT32_MAX);
	return times;
}

static uint32_t first_set(uint32_t first, uint32_t second)
{
	return first ? first : second;
}

/* Each of the two timeouts stands in for the other one of its section, before the global ones count. */
static uint32_t timeout_s(struct ldirectord_times own, struct ldirectord_times global, bool connects)
{
	if (connects)
		return first_set(first_set(own.connect, own.negotiate),
				 first_set(first_set(global.connect, global.negotiate), CONNECT_S));
	return first_set(first_set(own.negotiate, own.connect),
			 first_set(first_set(global.negotiate, global.connect), NEGOTIATE_S));
}

static void take_timing(struct ldirectord_checker *c, struct ldirectord_times own, struct ldirectord_times global, bool forks)
{
	const uint32_t failures = first_set(first_set(own.failures, global.failures), 1);

	if (!forks)
		own.interval = 0;
	c->check.interval_ms = INT64_C(1000) * first_set(first_set(own.interval, global.interval), INTERVAL_S);
	c->check.timeout_ms = INT64_C(1000) * timeout_s(own, global, c->probe == PROBE_CONNECT);
	c->check.fall = failures < CHECK_TIMES_MAX ? failures : CHECK_TIMES_MAX;
	c->check.rise = 1;
	if (c->check.fall > 1)
		c->check.retry_ms = c->check.interval_ms;
}

/* A number N as type means N connects between two negotiations. For UDP, "connect" is a ping. */
static enum ldirectord_probe probe_of(const char *type, const struct service_row *service, uint8_t proto)
{
	uint32_t connects = 0;

	if (lvs_listed(" on off ", type))
		return PROBE_NONE;
	if (strcmp(type, "connect") == 0)
		return proto == PROTO_UDP ? PROBE_LOST : PROBE_CONNECT;
	if (strcmp(type, "negotiate") != 0 && !lvs_number(type, UINT32_MAX, &connects))
		return PROBE_LOST;
	if (connects && service->probe == PROBE_NONE && proto == PROTO_TCP)
		return PROBE_CONNECT;
	return service->probe;
}

static void note_lost(const struct ldirectord_checker *c, const char *type)
{
	const bool by_type = strcmp(c->place->keyword, "checktype") == 0;
	CLEANUP(free_p) char *advice = NULL;

	if (by_type && strcmp(type, "connect") == 0)
		advice = xstrdup("for UDP it is a ping, and " LVS_NO_CHECK);
	else if (strncmp(c->place->keyword, "virtual", strlen("virtual")) == 0)
		advice = xfmt("its port implies service=%s, and " LVS_NO_CHECK, c->service);
	ldirectord_lose(c->file, c->place, advice ? advice : LVS_NO_CHECK);
}

struct ldirectord_checker ldirectord_checker_read(const struct ldirectord_file *file, const struct section *virtual,
						  uint8_t proto, uint16_t port, struct ldirectord_times global, bool forks)
{
	const struct directive *named = section_find(virtual, "service"), *login = section_find(virtual, "login");
	const struct service_row *service = service_of(named, port);
	const char *type = section_value(virtual, "checktype", "negotiate");
	struct ldirectord_checker c = { .file = file, .service = service->name, .proto = proto, .check = CHECK_STANDARD };

	c.probe = probe_of(type, service, proto);
	c.place = named ? named : &virtual->list.v[0];
	if (probe_of(type, &services[0], proto) == PROBE_LOST)
		c.place = section_find(virtual, "checktype");
	if (c.probe == PROBE_LOST)
		note_lost(&c, type);
	take_timing(&c, ldirectord_times_read(file, virtual), global, forks);
	c.check.port = (uint16_t)section_number(file, virtual, "checkport", UINT16_MAX);
	if (c.probe == PROBE_HTTP)
		c.check.host_header = arena_strdup(file->arena, section_value(virtual, "virtualhost", NULL));
	if (c.probe == PROBE_GREETING) {
		c.check.text = service->greeting;
		c.has_login = login && lvs_listed(" pop imap ", service->name);
	}
	if (c.has_login)
		ldirectord_lose(file, login, "sluice reads the server's greeting, and does not log in");
	c.request.request = section_value(virtual, "request", "/");
	c.request.receive = section_value(virtual, "receive", "");
	c.request.place = *c.request.receive ? section_find(virtual, "receive") : c.place;
	return c;
}

static enum lvs_checking take_receive(const struct ldirectord_checker *c, const struct ldirectord_request *request,
				      struct check *check)
{
	if (!*request->receive)
		return LVS_CHECKED;
	check->text = lvs_literal(request->receive, c->file->arena);
	if (check->text)
		return LVS_CHECKED;
	ldirectord_lose(c->file, request->place, LVS_NO_PATTERN);
	return LVS_WEAKER;
}

static const char *without_slash(const char *request)
{
	return request + (*request == '/');
}

/* ldirectord follows redirects. If it expects no text, a redirect passes here, so that a healthy server stays in service. */
static enum lvs_checking take_http(const struct ldirectord_checker *c, const struct ldirectord_request *request,
				   struct check *check)
{
	CLEANUP(free_p) char *path = xfmt("/%s", without_slash(request->request));
	const uint16_t port = check->port;
	enum lvs_checking checking;

	if (strstr(path, "://") || !lvs_http_request(c->service, path, c->file->arena, check)) {
		ldirectord_lose(c->file, c->place, "its request must be a path, not a URL");
		return LVS_LOST;
	}
	if (check->host_header && !check_host_header_valid(check->host_header)) {
		ldirectord_lose(c->file, c->place, "its virtualhost is no host name: correct it");
		return LVS_LOST;
	}
	check->port = port;
	checking = take_receive(c, request, check);
	if (check->text)
		check->statuses = "200-299";
	return checking;
}

static enum lvs_checking take_simple(const struct ldirectord_checker *c, const struct ldirectord_request *request,
				     struct check *check)
{
	CLEANUP(text_fini) struct text bytes = { 0 }, encoded = { 0 };
	enum lvs_checking checking = take_receive(c, request, check);

	for (const char *at = without_slash(request->request); *at; at++) {
		const bool newline = at[0] == '\\' && at[1] == 'n';

		text_add_bytes(&bytes, newline ? "\n" : at, 1);
		at += newline;
	}
	if (bytes.n > CHECK_PAYLOAD_MAX || (!bytes.n && (!check->text || c->proto == PROTO_UDP))) {
		ldirectord_lose(c->file, c->place, "sluice needs a request of up to 1024 bytes, or a text in the greeting");
		return LVS_LOST;
	}
	lvs_add_payload(&encoded, bytes.s, bytes.n);
	check->kind = c->proto == PROTO_UDP ? CHECK_UDP : CHECK_TCP;
	check->path = arena_strdup(c->file->arena, text_str(&encoded));
	return checking;
}

/* ldirectord always compares the answer with `receive`. It asks for the name of an address, and follows the server's protocol. */
static enum lvs_checking take_dns(const struct ldirectord_checker *c, const struct ldirectord_request *request,
				  struct check *check)
{
	const char *name = without_slash(request->request);
	CLEANUP(free_p) char *url = xfmt("dns://%s?type=A", name);
	const uint16_t port = check->port;
	struct ip ip;

	if (c->proto != PROTO_UDP || !*name || strpbrk(name, ":/") || ip_parse(name, &ip) == 0 ||
	    check_parse(url, c->file->arena, check) < 0) {
		ldirectord_lose(c->file, c->place, "a dns check asks for a name, and over UDP");
		return LVS_LOST;
	}
	check->port = port;
	ldirectord_lose(c->file, request->place, "a dns check requires that the name exists, and does not compare its address");
	return LVS_WEAKER;
}

static enum lvs_checking take_request(const struct ldirectord_checker *c, const struct ldirectord_request *request,
				      struct check *check)
{
	switch (c->probe) {
	case PROBE_NONE:
		return LVS_UNCHECKED;
	case PROBE_LOST:
		break;
	case PROBE_CONNECT:
	case PROBE_GREETING:
		check->kind = CHECK_TCP;
		return c->has_login ? LVS_WEAKER : LVS_CHECKED;
	case PROBE_HTTP:
		return take_http(c, request, check);
	case PROBE_SIMPLE:
		return take_simple(c, request, check);
	case PROBE_DNS:
		return take_dns(c, request, check);
	}
	return LVS_LOST;
}

/* A server without a port is checked at the usual port of the service, not at that of the virtual server. */
void ldirectord_check_fill(const struct ldirectord_checker *checker, const struct ldirectord_request *request,
			   struct lvs_server *server)
{
	const struct directive service = { .value = checker->service };

	server->check = checker->check;
	if (!server->check.port)
		server->check.port = server->key.port;
	if (!server->check.port)
		server->check.port = service_of(&service, 0)->port;
	server->checking = take_request(checker, request, &server->check);
}
