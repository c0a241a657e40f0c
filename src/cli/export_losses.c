/* A setting is lost unless it is listed here as harmless, so that those of future versions are not dropped in silence either. */
#include "cli/export_losses.h"

#include "cli/keepalived_conf.h"

#include <string.h>

#define BLANKS " \t\r"
#define KINDS_MAX 100 /* of notes; the two programs have fewer keywords */

#define FOLLOW                                                                                                \
	"sluice runs no scripts. To give up an address when no server is left, let VRRP track `sluice why`; " \
	"for alerts, use its metrics or `sluice status --brief`"
#define NO_CHECK "sluice checks with tcp, http, https, dns or udp. Let the servers offer the result on such a port"
#define NO_MAIL "sluice sends no mail about servers: use its metrics or `sluice status --brief`"
#define ADD_CHECK "write it as sluice/health-check, with its port, path and times"
#define ADD_BACKUP "list it in an EndpointSlice with sluice/backup"

enum fate {
	FATE_HARMLESS, /* the table has it, it is a detail of what has a note, or it changes nothing for clients */
	FATE_BY_HAND,
	FATE_LOST,
};

struct rule {
	const char *keywords; /* each between blanks */
	enum fate fate;
	const char *advice;
};

#define KEEPALIVED_CHECKS " TCP_CHECK HTTP_GET SSL_GET DNS_CHECK UDP_CHECK "

static const struct rule keepalived_rules[] = {
	{ " virtual_server virtual_server_group real_server lb_algo lvs_sched lb_kind lvs_method protocol ip_family weight hashed"
	  " persistence_timeout persistence_granularity persistence_engine ops uthreshold lthreshold nat_mask flag-1 flag-2"
	  " flag-3 sh-port sh-fallback mh-port mh-fallback lvs_flush lvs_flush_on_stop lvs_flush_onstop omega ha_suspend warmup"
	  " inhibit_on_failure log_all_failures url path status_code virtualhost connect_port connect_timeout delay_loop retry"
	  " nb_get_retry delay_before_retry http_protocol enable_sni name type payload require_reply sorry_server_inhibit ",
	  FATE_HARMLESS, NULL },
	{ KEEPALIVED_CHECKS, FATE_BY_HAND, ADD_CHECK },
	{ " regex ", FATE_BY_HAND, "write it as sluice/health-check-text, which is no pattern" },
	{ " alpha ", FATE_BY_HAND, "set sluice/health-check-first" },
	{ " sorry_server ", FATE_BY_HAND, ADD_BACKUP },
	{ " lvs_sync_daemon lvs_sync_daemon_interface ", FATE_BY_HAND, "give its device and ID to --connection-sync" },
	{ " smtp_server smtp_alert ", FATE_BY_HAND, NO_MAIL },
	{ " quorum_up quorum_down notify_up notify_down notify_fifo lvs_notify_fifo ", FATE_LOST, FOLLOW },
	{ " quorum hysteresis ", FATE_LOST, "sluice serves as long as one server works" },
	{ " MISC_CHECK SMTP_CHECK BFD_CHECK FILE_CHECK PING_CHECK ", FATE_LOST, NO_CHECK },
	{ " digest ", FATE_LOST, "sluice can look for a text in the page (sluice/health-check-text)" },
	{ " connect_ip ", FATE_LOST, "sluice checks each server at its own address" },
	{ " SSL ", FATE_LOST, "https checks neither verify nor present a certificate" },
	{ 0 },
};

static const struct rule ldirectord_rules[] = {
	{ " virtual virtual6 real real6 scheduler schedflags persistent netmask protocol ops quiescent readdquiescent cleanstop"
	  " autoreload logfile fork supervised servicename comment checkport request virtualhost checkinterval checktimeout"
	  " connecttimeout negotiatetimeout timeout checkcount failurecount emailalertfreq emailalertstatus emailalertfrom smtp ",
	  FATE_HARMLESS, NULL },
	{ " checktype service ", FATE_BY_HAND, ADD_CHECK },
	{ " receive ", FATE_BY_HAND, "write it as sluice/health-check-text, which is no pattern" },
	{ " fallback fallback6 ", FATE_BY_HAND, ADD_BACKUP },
	{ " maintenancedir ", FATE_BY_HAND, "use `sluice drain`" },
	{ " emailalert ", FATE_BY_HAND, NO_MAIL },
	{ " fallbackcommand callback ", FATE_LOST, FOLLOW },
	{ " checkcommand login passwd database secret ", FATE_LOST, NO_CHECK },
	{ " execute ", FATE_LOST, "it starts another ldirectord: give that one's file to `sluice export --from`" },
	{ 0 },
};

static const struct rule unknown = { NULL, FATE_LOST, "sluice has no such setting" }, other_check = { NULL, FATE_LOST, NO_CHECK },
			 second_check = { NULL, FATE_LOST, "a Service has one check with one path, and this server has more" };

struct finding {
	const struct rule *rule;
	char *keyword, *place; /* owned; place: of the first one */
	size_t n;
};

struct findings {
	VEC(struct finding) list;
	unsigned checks, urls; /* of the current real server */
};

static bool lists(const char *keywords, const char *keyword)
{
	CLEANUP(free_p) char *padded = xfmt(" %s ", keyword);

	return strstr(keywords, padded);
}

static const struct rule *rule_of(const struct rule *rules, const char *keyword)
{
	while (rules->keywords && !lists(rules->keywords, keyword))
		rules++;
	return rules->keywords ? rules : &unknown;
}

static void add(struct findings *all, const struct rule *rule, const struct lvs_setting *s)
{
	if (rule->fate == FATE_HARMLESS)
		return;
	for (size_t i = 0; i < all->list.n; i++) {
		if (all->list.v[i].rule == rule && strcmp(all->list.v[i].keyword, s->keyword) == 0) {
			all->list.v[i].n++;
			return;
		}
	}
	if (all->list.n < KINDS_MAX)
		*vec_push(&all->list) = (struct finding){ rule, xstrdup(s->keyword), xfmt("%s:%u", s->file, s->line), 1 };
}

static bool is(const struct lvs_setting *s, const char *keyword, const char *value)
{
	return s && strcmp(s->keyword, keyword) == 0 && (!value || strcmp(s->value, value) == 0);
}

static bool says_the_default(const struct lvs_setting *s)
{
	return is(s, "quorum", "1") || is(s, "hysteresis", "0") ||
	       (is(s, "connect_ip", NULL) && s->up && is(s->up->up, "real_server", s->value));
}

static void take_keepalived(void *ctx, const struct lvs_setting *s)
{
	struct findings *all = ctx;

	if (!s->balances && !lists(" smtp_server notify_fifo lvs_notify_fifo SSL ", s->keyword))
		return;
	if (is(s->up, "virtual_server_group", NULL) || says_the_default(s)) /* a group's members are in the table */
		return;
	if (s->up && s->up->balances && rule_of(keepalived_rules, s->up->keyword)->fate == FATE_LOST)
		return;
	if (is(s, "real_server", NULL))
		all->checks = all->urls = 0;
	if ((lists(KEEPALIVED_CHECKS, s->keyword) && all->checks++) || (is(s, "url", NULL) && all->urls++))
		add(all, &second_check, s);
	else
		add(all, rule_of(keepalived_rules, s->keyword), s);
}

static const struct rule *ldirectord_rule(const struct lvs_setting *s, bool own_check)
{
	if (is(s, "checktype", "off") || is(s, "checktype", "on") || is(s, "service", "none") || is(s, "httpmethod", "GET"))
		return &ldirectord_rules[0];
	if (is(s, "checktype", NULL) && lists(" ping external external-perl ", s->value))
		return &other_check;
	if (is(s, "service", NULL) && !lists(" http https dns ", s->value))
		return &other_check;
	return own_check ? &second_check : rule_of(ldirectord_rules, s->keyword);
}

/* Lines like "keyword = value …". Changes text. Returns false if none defines a virtual server. */
static bool take_ldirectord(struct findings *all, const char *path, char *text)
{
	bool any_virtual = false;
	unsigned number = 0;

	for (char *line; (line = strsep(&text, "\n"));) {
		const bool has_request = strchr(line, '"');
		char *keyword = line + strspn(line, BLANKS), *end = keyword + strcspn(keyword, BLANKS "=");
		char *value = end + strspn(end, BLANKS "=");
		const struct lvs_setting s = { .file = path, .line = ++number, .keyword = keyword, .value = value };

		value[strcspn(value, BLANKS "#")] = 0;
		*end = 0;
		any_virtual = any_virtual || lists(" virtual virtual6 ", keyword);
		if (*keyword && *keyword != '#')
			add(all, ldirectord_rule(&s, has_request && lists(" real real6 ", keyword)), &s);
	}
	return any_virtual;
}

static void findings_fini(struct findings *all)
{
	for (size_t i = 0; i < all->list.n; i++) {
		free(all->list.v[i].keyword);
		free(all->list.v[i].place);
	}
	free(all->list.v);
}

/* Returns whether there is none with this fate. */
static bool tell(const struct findings *all, enum fate fate, struct text *ret)
{
	const size_t before = ret->n;

	for (size_t i = 0; i < all->list.n; i++) {
		const struct finding *f = &all->list.v[i];

		if (f->rule->fate != fate)
			continue;
		text_add(ret, "%s: %.80s", f->place, f->keyword);
		if (f->n > 1)
			text_add(ret, " (and %zu more)", f->n - 1);
		text_add(ret, " %s: %s\n", fate == FATE_LOST ? "is lost" : "is not in the table", f->rule->advice);
	}
	return ret->n == before;
}

bool export_losses(const char *path, struct text *ret_notes)
{
	CLEANUP(findings_fini) struct findings ldirectord = { 0 }, keepalived = { 0 };
	CLEANUP(text_fini) struct text rest = { 0 };
	CLEANUP(free_p) char *text = NULL;
	const struct findings *all = &ldirectord;
	struct err err;
	int r = lvs_file_read(path, &text, &err);

	if (r == 0 && !take_ldirectord(&ldirectord, path, text)) {
		all = &keepalived;
		r = keepalived_conf_read(path, take_keepalived, &keepalived, &rest, &err);
	}
	(void)tell(all, FATE_BY_HAND, ret_notes);
	if (r < 0)
		text_add(ret_notes, "%s: look for scripts and checks yourself, or they are lost\n", err.text);
	return tell(all, FATE_LOST, ret_notes) && r == 0;
}
