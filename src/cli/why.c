/* `sluice why`: follows a client's connection through this node, and says where it ends. */
#include "cli/client.h"
#include "cli/commands.h"
#include "cli/doctor_text.h"
#include "cli/screen.h"
#include "cli/table.h"
#include "core/way.h"
#include "kernel/survey_read.h"
#include "serve/status_json.h"

#include <jansson.h>
#include <string.h>

struct why_options {
	const char *from, *run_dir, *output;
};

static void draw_way(const json_t *way, size_t width, struct text *ret)
{
	static const struct table_column columns[] = { { "", false }, { "", false } };
	struct table table = { .columns = columns, .n_columns = ARRAY_SIZE(columns), .room = width };
	const char *service = member_text(way, "service"), *port = member_text(way, "portName"), *advice = member_text(way, "advice");
	CLEANUP(free_p) char *end = xfmt("%s: ", member_text(way, "end"));
	const json_t *step;
	size_t i;

	text_add(ret, "%s%s%s%s%s\n", member_text(way, "to"), *service ? "  " : "", service, *port ? ":" : "", port);
	json_array_foreach(json_object_get(way, "steps"), i, step) {
		CLEANUP(free_p) char *at = xfmt("  %s", member_text(step, "at"));

		table_row(&table, (const char *[]){ at, member_text(step, "text") });
	}
	table_format(&table, false, ret);
	table_fini(&table);
	text_add(ret, "%s", end);
	text_add_wrapped(ret, member_text(way, "why"), strlen(end), width ? width : SIZE_MAX);
	text_add(ret, "\n%s", *advice ? "-> " : "");
	if (*advice) {
		text_add_wrapped(ret, advice, 3, width ? width : SIZE_MAX);
		text_add(ret, "\n");
	}
}

/* What the doctor finds on this node may stop a connection that sluice would serve. */
static void draw_node(const struct findings *found, size_t width, struct text *ret)
{
	if (!found->rows.n) {
		text_add(ret, "\nNo other program on this node is known to prevent it (sluice doctor).\n");
		return;
	}
	text_add(ret, "\nProblems of this node that may prevent it (sluice doctor):\n");
	for (size_t i = 0; i < found->rows.n; i++) {
		const struct finding *f = &found->rows.v[i];
		CLEANUP(free_p) char *line = xfmt("%s: %s", f->entry, f->found);

		text_add(ret, "  ");
		text_add_wrapped(ret, line, 2, width ? width : SIZE_MAX);
		text_add(ret, "\n");
		if (!f->advice)
			continue;
		text_add(ret, "  -> ");
		text_add_wrapped(ret, f->advice, 5, width ? width : SIZE_MAX);
		text_add(ret, "\n");
	}
}

/* Returns whether all ways end at a backend. */
static bool draw(const json_t *answer, const struct findings *found, struct text *ret)
{
	const size_t width = terminal_columns();
	bool served = true;
	const json_t *way;
	size_t i;

	json_array_foreach(json_object_get(answer, "ways"), i, way) {
		text_add(ret, "%s", i ? "\n" : "");
		draw_way(way, width, ret);
		served = served && strcmp(member_text(way, "end"), way_end_word(WAY_SERVED)) == 0;
	}
	draw_node(found, width, ret);
	return served;
}

static void add_service(const json_t *way, struct survey *survey)
{
	struct vs_key vs;

	if (vs_parse(member_text(way, "to"), &vs) == 0 && (!survey->client.family || survey->client.family == vs.ip.family))
		*vec_push(&survey->services) = vs;
}

/* The daemon follows a connection only through its own rules. */
static void end_at_firewall(json_t *way, struct survey *survey)
{
	struct findings found = { 0 };

	survey->services.n = 0;
	add_service(way, survey);
	doctor_judge_closed(survey, &found);
	if (found.rows.n && strcmp(member_text(way, "end"), way_end_word(WAY_SERVED)) == 0) {
		CLEANUP(free_p) char *why = xfmt("%s: %s", found.rows.v[0].entry, found.rows.v[0].found);

		(void)json_object_set_new(way, "end", json_string(way_end_word(WAY_DROPPED)));
		(void)json_object_set_new(way, "why", status_word(why));
		(void)json_object_set_new(way, "advice", status_word(found.rows.v[0].advice));
	}
	findings_fini(&found);
}

/* A rule about the very Service that was asked for is more than a warning. */
static void judge_services(const struct survey *survey, struct findings *ret)
{
	struct findings all = { 0 };

	doctor_judge_services(survey, &all);
	if (!survey->client_here)
		doctor_judge_forwarding(survey, &all);
	for (size_t i = 0; i < all.rows.n; i++)
		all.rows.v[i].level = DOCTOR_PROBLEM;
	findings_take(&all, DOCTOR_PROBLEM, ret);
	doctor_judge_packets(survey, &all);
	findings_take(&all, DOCTOR_WARNING, ret);
}

static void find_node_problems(const char *run_dir, const struct ip *client, json_t *answer, struct findings *ret)
{
	const json_t *ways = json_object_get(answer, "ways");
	struct survey survey;
	json_t *way;
	size_t i;

	doctor_survey(run_dir, &survey);
	survey_set_client(client, &survey);
	json_array_foreach(ways, i, way)
		end_at_firewall(way, &survey);
	survey.services.n = 0;
	json_array_foreach(ways, i, way)
		add_service(way, &survey);
	doctor_problems(run_dir, &survey, ret);
	if (survey.services.n)
		judge_services(&survey, ret);
	survey_fini(&survey);
}

static int run(void *target, const char *const *args, size_t n)
{
	const struct why_options *o = target;
	CLEANUP(free_p) char *path = NULL;
	struct findings found = { 0 };
	struct err err = { "" };
	struct way_target way;
	struct text text = { 0 };
	json_t *answer;
	bool served;
	int code;

	if (!n)
		return say_usage("why", "the address or the name of a Service is missing");
	if (way_target_parse(args[0], &way) < 0)
		return say_no_service("why", args[0]);
	if (o->from && ip_parse(o->from, &way.client) < 0)
		return say_usage("why", "option --from: \"%s\" is not an IP address", o->from);
	if (o->from && way.at.ip.family && way.at.ip.family != way.client.family)
		return say_usage("why", "%s cannot connect to %s: one is IPv4, the other IPv6", o->from, args[0]);
	path = xfmt(WHY_PATH "?" TO_KEY "=%s%s%s", args[0], o->from ? "&" FROM_KEY "=" : "", o->from ? o->from : "");
	if (client_get(o->run_dir, path, NULL, &answer, &err) < 0)
		return say_failed(&err);
	find_node_problems(o->run_dir, &way.client, answer, &found);
	served = draw(answer, &found, &text) && !doctor_count(&found, DOCTOR_PROBLEM);
	if (strcmp(o->output, "json") == 0) {
		text.n = 0;
		(void)json_object_set_new(answer, "node", doctor_findings_json(&found));
		status_add_json(&text, JSON_INDENT(2), json_incref(answer));
		text_add(&text, "\n");
	}
	findings_fini(&found);
	json_decref(answer);
	code = put_text(&text);
	return code ? code : served ? EXIT_DONE : EXIT_FAILED;
}

static const struct option_row rows[] = {
	{ "from", 0, OPTION_TEXT, 0, offsetof(struct why_options, from), "CLIENT", NULL, NULL,
	  "IP address of the client: a pod, this node, or another machine; default: any" },
	{ "output", 'o', OPTION_TEXT, 0, offsetof(struct why_options, output), "FORMAT", "table", "table|json", "table, or json for scripts" },
	{ "run-dir", 0, OPTION_TEXT, 0, offsetof(struct why_options, run_dir), "DIR", "/run/sluice", NULL,
	  "run directory of the daemon to talk to" },
	{ 0 },
};

const struct command command_why = {
	.name = "why",
	.args = "ADDR[:PORT]|NAMESPACE/NAME",
	.max_args = 1,
	.brief = "follow a client's connection to a Service, and say where it ends and what to do",
	.text = "Says what happens on this node to a new connection to an address or a Service: address, source ranges, packet filter, virtual\n"
		"server, backends and source address, and what other programs may do to it. Only reads, and sends no packet. Exit code 1\n"
		"if a connection does not reach a backend, or if the node has a problem that may prevent it.",
	.options.rows = rows,
	.size = sizeof(struct why_options),
	.run = run,
};
