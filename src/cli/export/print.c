/* Names the Services, and writes each with its notes. One that is left out is only a comment. */
#include "cli/export/print.h"

#include "cli/export/catch_all_steps.h"
#include "cli/export/translate.h"

static bool same_port(const struct survey_vs *a, const struct survey_vs *b)
{
	return a->entry.key.port == b->entry.key.port && a->entry.key.proto == b->entry.key.proto;
}

/* "tcp-80", or "tcp-80-203-0-113-10" if another address has that port. owned: free() */
static char *name_of(const struct survey *table, size_t at)
{
	const struct survey_vs *vs = &table->list.v[at];
	const bool after_same = at > 0 && same_port(vs, vs - 1), before_same = at + 1 < table->list.n && same_port(vs, vs + 1);
	CLEANUP(text_fini) struct text name = { 0 };
	char ip[IP_TEXT];

	text_add(&name, "%s-%u", proto_name(vs->entry.key.proto), vs->entry.key.port);
	if (after_same || before_same)
		text_add(&name, "-%s", ip_format(&vs->entry.key.ip, ip));
	for (char *c = name.s; *c; c++)
		if (*c == '.' || *c == ':')
			*c = c[1] ? '-' : '0'; /* a name must not end with a dash */
	return TAKE(name.s);
}

/* If a program has made other virtual servers, it may check this one too, by a file that was not read. */
static void note_undefined(const struct old_director *director, struct translation *t)
{
	if (director->conf->virtuals.n)
		notes_tally(t->general, NOTE_LOSS, t->subject,
			    "it is not in the configuration, so any check, failed server or sorry server of it is lost. "
			    "Name the right file with --from, or add them to the manifests");
	else
		notes_tally(t->general, NOTE_ADVICE, t->subject,
			    "no configuration defines it, so it has no check. If keepalived or ldirectord made it, "
			    "name its file with --from");
}

static void add_manifests(const struct old_director *director, size_t at, const struct definitions *definitions,
			  struct translation *t, struct text *ret)
{
	const struct survey_vs *vs = &director->table->list.v[at];
	CLEANUP(free_p) char *name = name_of(director->table, at);
	struct err err;

	(void)vs_format(&vs->entry.key, t->subject);
	if (!definitions->list.n)
		note_undefined(director, t);
	t->draft.name = name;
	translate(director, vs, definitions, t);
	if (draft_write(&t->draft, ret, &err) < 0)
		translation_note(t, EFFECT_LEFT_OUT, "%s", err.text);
	t->draft.name = NULL;
}

static void print_vs(const struct old_director *director, size_t at, const struct definitions *definitions, struct notes *general,
		     struct notes *written, struct text *ret)
{
	const struct survey_vs *vs = &director->table->list.v[at];
	CLEANUP(translation_fini) struct translation t = { .general = general };
	CLEANUP(text_fini) struct text manifests = { 0 };

	if (vs->entry.mark || !vs->entry.key.port)
		catch_all_steps(director, vs, &t);
	else
		add_manifests(director, at, definitions, &t, &manifests);
	text_add(ret, "---\n");
	notes_write(&t.notes, ret);
	notes_write(&t.remarks, ret);
	notes_move(written, &t.notes);
	if (t.left_out)
		notes_comment_out(text_str(&manifests), ret);
	else
		text_add_bytes(ret, text_str(&manifests), manifests.n);
}

static void note_timeouts(const struct ipvs_timeouts *t, struct notes *notes)
{
	const struct {
		const char *option;
		uint32_t is_s, standard_s;
	} all[] = { { "tcp", t->tcp_s, 900 }, { "tcpfin", t->tcp_fin_s, 120 }, { "udp", t->udp_s, 300 } };

	for (size_t i = 0; i < ARRAY_SIZE(all); i++)
		if (all[i].is_s && all[i].is_s != all[i].standard_s)
			notes_add(notes, NOTE_ADVICE,
				  "A timeout is not the kernel's default. To have it after a reboot: "
				  "sluice run --ipvs-%s-timeout=%us",
				  all[i].option, all[i].is_s);
}

void export_print(const struct old_director *director, struct notes *notes, struct text *ret)
{
	struct definitions *definitions = old_director_match(director, notes);
	const size_t n = director->table->list.n;
	struct notes written = { 0 };

	note_timeouts(&director->table->timeouts, notes);
	for (size_t i = 0; i < n; i++)
		print_vs(director, i, &definitions[i], notes, &written, ret);
	notes_move(notes, &written);
	definitions_free(definitions, n);
}

void export_list_trials(const struct old_director *director)
{
	CLEANUP(text_fini) struct text manifests = { 0 };
	CLEANUP(notes_fini) struct notes notes = { 0 };

	export_print(director, &notes, &manifests);
}
