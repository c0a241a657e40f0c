/* The defaults, and which block a keyword counts in, are those of keepalived 2.2.7 (`keepalived --dump-conf` shows them).
 * It ignores a keyword in another block, such as nb_get_retry in a TCP_CHECK, and so does this file. */
#include "cli/export/keepalived_check.h"

#include "cli/export/keepalived_command.h"

#include <ctype.h>

#define RETRY 1
#define RETRY_DNS 3
#define RETRY_MS 1000
#define RETRY_HTTP_MS 3000
#define SCRIPT_TIMEOUT_MAX_S 4294
#define STATUSES "200-299"
#define SMTP_GREETING "220"
#define ANY_PAYLOAD "ping" /* keepalived sends random bytes */
#define SECOND_CHECK "a Service has one check with one request, and this server has more"
#define REGEX_OPTIONS " regex_no_match regex_options regex_min_offset regex_max_offset "

/* Unlike the other timers, it may be 0. */
static int64_t retry_delay_ms(struct keepalived_reading *r, const struct setting *s, int64_t usual_ms)
{
	const char *word = s ? setting_word(s, 0) : "";

	if (*word == '0' && !word[strspn(word, "0.")])
		return CHECK_SPAN_MIN_MS;
	return keepalived_timer_ms(r, s, usual_ms);
}

/* In a virtual server, the word counts even with "off". */
static bool has_alpha(const struct setting *block, bool inherited)
{
	const struct setting *s = setting_find(block, "alpha");

	if (!s)
		return inherited;
	return setting_is(block, "virtual_server") || !lvs_listed(" off false no ", setting_word(s, 0));
}

struct keepalived_defaults keepalived_inherit(struct keepalived_reading *r, const struct setting *block,
					      struct keepalived_defaults outer)
{
	const struct setting *virtualhost = setting_find(block, "virtualhost");

	outer.interval_ms = keepalived_timer_ms(r, setting_find(block, "delay_loop"), outer.interval_ms);
	outer.timeout_ms = keepalived_timer_ms(r, setting_find(block, "connect_timeout"), outer.timeout_ms);
	outer.retry_ms = retry_delay_ms(r, setting_find(block, "delay_before_retry"), outer.retry_ms);
	SETTING_EACH(s, block) {
		if (strcmp(setting_word(s, 0), "0") == 0 && !lvs_listed(KEEPALIVED_CHECKS, block->keyword))
			continue; /* only a check accepts "retry 0" */
		if (setting_is(s, "retry") || (setting_is(s, "nb_get_retry") && lvs_listed(" HTTP_GET SSL_GET ", block->keyword)))
			outer.retry = keepalived_number(r, s, INT32_MAX, outer.retry);
	}
	if (virtualhost)
		outer.virtualhost = setting_word(virtualhost, 0);
	if (setting_is(block, "virtual_server"))
		outer.script_timeout_ms = outer.interval_ms;
	outer.alpha = has_alpha(block, outer.alpha);
	return outer;
}

/* The first setting of the block that is in keywords; NULL: none. */
static const struct setting *first_of(const struct setting *block, const char *keywords)
{
	SETTING_EACH(s, block)
		if (lvs_listed(keywords, s->keyword))
			return s;
	return NULL;
}

/* The same, and notes the further ones as lost. */
static const struct setting *only_of(struct keepalived_reading *r, const struct setting *block, const char *keywords)
{
	const struct setting *first = first_of(block, keywords);

	SETTING_EACH(s, block)
		if (s != first && lvs_listed(keywords, s->keyword))
			keepalived_lose(r, s, SECOND_CHECK);
	return first;
}

/* keepalived removes the quotes and one level of backslashes. That makes "\." any character, but its author means a dot.
 * Returns false for several words, and for escapes like \n or \d. */
static bool unquote_regex(const char *text, struct text *ret)
{
	char quote = 0;

	for (const char *at = text; *at; at++) {
		if (*at == '\\') {
			at++;
			if (!ispunct((unsigned char)*at) && *at != ' ')
				return false;
			text_add(ret, "%s%c", *at == '.' ? "\\" : "", *at);
		} else if (*at == quote) {
			quote = 0;
		} else if (!quote && (*at == '"' || *at == '\'')) {
			quote = *at;
		} else if (!quote && isspace((unsigned char)*at)) {
			return false;
		} else {
			text_add_bytes(ret, at, 1);
		}
	}
	return !quote;
}

static void take_regex(struct keepalived_reading *r, const struct setting *url, struct check *check)
{
	const struct setting *regex = setting_find(url, "regex");
	CLEANUP(text_fini) struct text pattern = { 0 };

	if (!regex || first_of(url, REGEX_OPTIONS))
		return;
	if (unquote_regex(regex->text, &pattern))
		check->text = lvs_literal(text_str(&pattern), r->arena);
	if (!check->text)
		keepalived_lose(r, regex, LVS_NO_PATTERN);
}

static bool take_statuses(struct keepalived_reading *r, const struct setting *url, struct check *check)
{
	CLEANUP(text_fini) struct text all = { 0 };

	SETTING_EACH(s, url) {
		for (size_t i = 0; setting_is(s, "status_code") && i < s->n_words; i++) {
			if (!check_statuses_valid(s->words[i])) {
				keepalived_lose(r, s, "sluice/health-check-status takes statuses from 200 to 599");
				return false;
			}
			text_add(&all, "%s%s", all.n ? "," : "", s->words[i]);
		}
	}
	check->statuses = all.n ? arena_strdup(r->arena, all.s) : STATUSES;
	return true;
}

/* Each take_KIND() returns false if no check is left. */
static bool take_http(struct keepalived_reading *r, const struct setting *s, const char *virtualhost, struct check *check)
{
	const struct setting *url = only_of(r, s, " url "), *path = url ? setting_find(url, "path") : NULL, *host;
	const char *scheme = setting_is(s, "SSL_GET") ? "https" : "http";

	if (!path) {
		keepalived_lose(r, s, "it has no url with a path: add one");
		return false;
	}
	if (strstr(path->text, "${") || !lvs_http_request(scheme, setting_word(path, 0), r->arena, check)) {
		keepalived_lose(r, path, "sluice needs a path that begins with a slash, and has no unknown parameter");
		return false;
	}
	host = setting_find(url, "virtualhost");
	check->host_header = arena_strdup(r->arena, host ? setting_word(host, 0) : virtualhost);
	if (check->host_header && !check_host_header_valid(check->host_header)) {
		keepalived_lose(r, s, "its virtualhost is no host name: correct it");
		return false;
	}
	take_regex(r, url, check);
	/* The steps that wait for the server's program: TLS, the head, the text. Its kernel accepts the connection. */
	check->timeout_ms *= 1 + setting_is(s, "SSL_GET") + (check->text != NULL);
	if (setting_is(s, "SSL_GET") || check->text)
		keepalived_advise(r, s, "gets a longer timeout",
				  "connect_timeout counted for each step, but sluice's covers the "
				  "whole check. A dead server is noticed later");
	return take_statuses(r, url, check);
}

static bool take_dns(struct keepalived_reading *r, const struct setting *s, struct check *check)
{
	const struct setting *name = first_of(s, " name "), *type = setting_find(s, "type");
	const char *domain = name ? setting_word(name, 0) : ".";
	CLEANUP(free_p) char *url = xfmt("dns://%s?type=%s", domain, type ? setting_word(type, 0) : "SOA");

	if (*domain && !strpbrk(domain, ":/") && check_parse(url, r->arena, check) == 0)
		return true;
	keepalived_lose(r, s, "sluice cannot ask for this name or type");
	return false;
}

/* Words like "Ab12f 3": a digit that is left over at the end of a word is a byte of its own. */
static bool take_hex(const struct setting *s, struct text *ret)
{
	for (size_t i = 0; i < s->n_words; i++) {
		const char *at = s->words[i];

		if (at[strspn(at, "0123456789abcdefABCDEF")])
			return false;
		while (*at) {
			const char digits[] = { at[0], at[1], 0 };
			const char byte = (char)strtoul(digits, NULL, 16);

			text_add_bytes(ret, &byte, 1);
			at += strlen(digits);
		}
	}
	return true;
}

static void take_reply(struct keepalived_reading *r, const struct setting *reply, struct check *check)
{
	CLEANUP(text_fini) struct text bytes = { 0 }, encoded = { 0 };
	bool is_text = true;

	if (!take_hex(reply, &bytes) || bytes.n > CHECK_TEXT_MAX) {
		keepalived_lose(r, reply, "sluice/health-check-bytes finds up to 1024 bytes, without wildcards");
		return;
	}
	lvs_add_payload(&encoded, bytes.s, bytes.n);
	for (size_t i = 0; i < bytes.n; i++)
		if (!bytes.s[i] || (unsigned char)bytes.s[i] > '~')
			is_text = false;
	if (!is_text)
		check->bytes = arena_strdup(r->arena, encoded.s);
	else if (bytes.n)
		check->text = arena_strdup(r->arena, bytes.s);
}

/* Without require_reply only an ICMP error fails the check, whatever the payload is. */
static bool take_udp(struct keepalived_reading *r, const struct setting *s, struct check *check)
{
	const struct setting *payload = setting_find(s, "payload"), *reply = setting_find(s, "require_reply");
	CLEANUP(text_fini) struct text bytes = { 0 }, encoded = { 0 };

	check->kind = CHECK_UDP;
	if (!reply)
		return true;
	if (payload && (!take_hex(payload, &bytes) || bytes.n > CHECK_PAYLOAD_MAX)) {
		keepalived_lose(r, payload, "sluice sends up to 1024 bytes, which must be written in hex digits here");
		return false;
	}
	lvs_add_payload(&encoded, bytes.s, bytes.n);
	check->path = bytes.n ? arena_strdup(r->arena, encoded.s) : ANY_PAYLOAD;
	take_reply(r, reply, check);
	return true;
}

static bool take_request(struct keepalived_reading *r, const struct setting *s, const char *virtualhost, struct check *check)
{
	if (lvs_listed(" HTTP_GET SSL_GET ", s->keyword))
		return take_http(r, s, virtualhost, check);
	if (setting_is(s, "DNS_CHECK"))
		return take_dns(r, s, check);
	if (setting_is(s, "UDP_CHECK"))
		return take_udp(r, s, check);
	check->kind = CHECK_TCP;
	if (setting_is(s, "SMTP_CHECK"))
		check->text = SMTP_GREETING;
	return true;
}

/* sluice's checks come from the address that the route to the server picks. */
static void note_source(struct keepalived_reading *r, const struct setting *bindto, const struct ip *server)
{
	struct ip named, picked;

	if (ip_parse(setting_word(bindto, 0), &named) < 0)
		keepalived_lose(r, bindto, LVS_UNREADABLE);
	else if (ip_equal(&named, &(struct ip){ .family = named.family }))
		return; /* any address */
	else if (!r->lookups || !r->lookups->source || !r->lookups->source(server, &picked) || !ip_equal(&named, &picked))
		keepalived_lose(r, bindto,
				"sluice checks from the address that the route to the server picks (ip route get), which is "
				"another one: give that route this address as its src, or remove the setting");
}

/* block: a check, or a host block in it. Returns false if it connects to another machine. */
static bool take_target(struct keepalived_reading *r, const struct setting *block, struct lvs_server *server)
{
	const struct setting *address = setting_find(block, "connect_ip"), *bindto = setting_find(block, "bindto");
	struct ip ip;

	if (bindto)
		note_source(r, bindto, &server->key.ip);
	server->check.port = (uint16_t)keepalived_number(r, setting_find(block, "connect_port"), UINT16_MAX, server->check.port);
	if (!address || (ip_parse(setting_word(address, 0), &ip) == 0 && ip_equal(&ip, &server->key.ip)))
		return true;
	keepalived_lose(r, address, "sluice checks each server at its own address");
	return false;
}

/* The old form of SMTP_CHECK. Connection settings beside the host block make a check of their own. */
static bool take_smtp_host(struct keepalived_reading *r, const struct setting *s, struct lvs_server *server)
{
	const struct setting *host = setting_is(s, "SMTP_CHECK") ? only_of(r, s, " host ") : NULL;
	const uint16_t outer_port = server->check.port;

	if (!host)
		return true;
	server->check.port = server->key.port;
	if (!take_target(r, host, server))
		return false;
	server->check.timeout_ms = keepalived_timer_ms(r, setting_find(host, "connect_timeout"), server->check.timeout_ms);
	if (server->check.port != outer_port && first_of(s, " connect_ip connect_port connect_timeout "))
		keepalived_lose(r, host, SECOND_CHECK);
	return true;
}

static int64_t usual_retry_ms(const struct setting *s, int64_t interval_ms)
{
	if (lvs_listed(" HTTP_GET SSL_GET ", s->keyword))
		return RETRY_HTTP_MS;
	return setting_is(s, "DNS_CHECK") ? interval_ms : RETRY_MS;
}

static uint32_t usual_retry(const struct setting *s)
{
	if (setting_is(s, "MISC_CHECK"))
		return 0;
	return setting_is(s, "DNS_CHECK") ? RETRY_DNS : RETRY;
}

/* The first failure is no retry. One success brings a server back. */
static void take_timing(const struct setting *s, struct keepalived_defaults own, struct check *check)
{
	if (own.retry == KEEPALIVED_NO_RETRY)
		own.retry = usual_retry(s);
	check->interval_ms = own.interval_ms;
	check->timeout_ms = own.timeout_ms;
	check->fall = own.retry < CHECK_TIMES_MAX ? own.retry + 1 : CHECK_TIMES_MAX;
	check->rise = 1;
	if (check->fall > 1)
		check->retry_ms = own.retry_ms ? own.retry_ms : usual_retry_ms(s, own.interval_ms);
}

static bool take_script(struct keepalived_reading *r, const struct setting *s, int64_t usual_timeout_ms,
			struct lvs_server *server)
{
	const int64_t timeout_s = keepalived_number(r, setting_find(s, "misc_timeout"), SCRIPT_TIMEOUT_MAX_S, 0);

	server->check.kind = CHECK_SCRIPT;
	server->check.timeout_ms = timeout_s ? timeout_s * 1000 : usual_timeout_ms;
	server->command = keepalived_command_read(r, s);
	return server->command;
}

static bool take_check(struct keepalived_reading *r, const struct setting *s, struct keepalived_defaults defaults,
		       struct lvs_server *server)
{
	const struct keepalived_defaults own = keepalived_inherit(r, s, defaults);

	if (!s->has_block) {
		keepalived_lose(r, s, "without braces, keepalived takes the next settings for those of the check: add them");
		return false;
	}
	keepalived_note_block(r, s);
	take_timing(s, own, &server->check);
	if (setting_is(s, "MISC_CHECK"))
		return take_script(r, s, own.script_timeout_ms, server);
	if (!take_request(r, s, own.virtualhost, &server->check))
		return false;
	server->check.port = server->key.port;
	if (!take_target(r, s, server) || !take_smtp_host(r, s, server))
		return false;
	if (!server->check.port)
		keepalived_lose(r, s, "it connects to port 0, and always fails: add connect_port");
	return server->check.port;
}

/* Of several, a built-in one stays: it works without a wrapper. */
static const struct setting *choose_check(struct keepalived_reading *r, const struct setting *real)
{
	const struct setting *built_in = only_of(r, real, KEEPALIVED_BUILT_IN), *script = only_of(r, real, " MISC_CHECK ");

	if (built_in && script)
		keepalived_lose(r, script, SECOND_CHECK ". To keep the script, delete the other check, and reload keepalived");
	return built_in ? built_in : script;
}

void keepalived_check_read(struct keepalived_reading *r, const struct setting *real, struct keepalived_defaults defaults,
			   struct lvs_server *server)
{
	const size_t losses = r->n_losses;
	const struct setting *s = choose_check(r, real);
	const bool has_others = first_of(real, KEEPALIVED_OTHER_CHECKS);

	SETTING_EACH(check, real)
		if (lvs_listed(KEEPALIVED_CHECKS KEEPALIVED_OTHER_CHECKS, check->keyword) && has_alpha(check, defaults.alpha))
			server->starts_out = true;
	server->check = CHECK_STANDARD;
	if (!s)
		server->checking = has_others ? LVS_LOST : LVS_UNCHECKED;
	else if (!take_check(r, s, defaults, server))
		server->checking = LVS_LOST;
	else if (has_others || r->n_losses != losses)
		server->checking = LVS_WEAKER;
	else
		server->checking = LVS_CHECKED;
}
