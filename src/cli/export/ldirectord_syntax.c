/* A directive is lost unless it is listed here, so that those of future versions are not dropped in silence either. */
#include "cli/export/ldirectord_syntax.h"

#define BLANKS " \t\r\f\v"

/* The table has them, the export translates them, or they change nothing for clients. */
#define KNOWN                                                                                                                   \
	" virtual virtual6 real real6 fallback fallback6 scheduler schedflags persistent netmask protocol ops quiescent"        \
	" readdquiescent cleanstop autoreload logfile fork supervised servicename comment checktype service checkport request"  \
	" receive httpmethod virtualhost checkinterval checktimeout connecttimeout negotiatetimeout timeout checkcount"         \
	" failurecount checkcommand login passwd database secret maintenancedir emailalertfreq emailalertstatus emailalertfrom" \
	" smtp "

static void trim_end(char *text)
{
	for (size_t n = strlen(text); n && strchr(BLANKS, text[n - 1]); n--)
		text[n - 1] = 0;
}

/* Changes line. As in ldirectord, a comment may begin within quotes. */
static struct directive parse_line(char *line, unsigned number)
{
	char *keyword = line + strspn(line, BLANKS), *end, *value;
	size_t n;

	keyword[strcspn(keyword, "#")] = 0;
	end = keyword + strcspn(keyword, BLANKS "=");
	value = end + strspn(end, BLANKS);
	if (*value == '=')
		value += 1 + strspn(value + 1, BLANKS);
	*end = 0;
	trim_end(value);
	n = strlen(value);
	if (n >= 2 && *value == '"' && value[n - 1] == '"') {
		value[n - 1] = 0;
		value++;
	}
	return (struct directive){ number, keyword, value };
}

void ldirectord_parse(struct ldirectord_file *file, const char *text)
{
	struct section *virtual = NULL;
	char *rest = file->text = xstrdup(text);
	unsigned number = 0;

	for (char *line; (line = strsep(&rest, "\n"));) {
		const bool indented = *line == ' ' || *line == '\t';
		const struct directive d = parse_line(line, ++number);

		if (!*d.keyword)
			continue;
		if (lvs_listed(" virtual virtual6 ", d.keyword)) {
			virtual = vec_push(&file->virtuals);
			*virtual = (struct section){ 0 };
		} else if (!indented) {
			virtual = NULL;
		}
		if (virtual)
			*vec_push(&virtual->list) = d;
		else
			*vec_push(&file->global.list) = d;
	}
}

void ldirectord_file_fini(struct ldirectord_file *file)
{
	for (size_t i = 0; i < file->virtuals.n; i++)
		free(file->virtuals.v[i].list.v);
	free(file->virtuals.v);
	free(file->global.list.v);
	free(file->text);
}

void ldirectord_lose(const struct ldirectord_file *file, const struct directive *d, const char *advice)
{
	CLEANUP(free_p) char *place = xfmt("%s:%u", file->path, d->line);

	notes_tally(file->notes, NOTE_LOSS, place, "%.80s is lost: %s", d->keyword, advice);
}

void ldirectord_advise(const struct ldirectord_file *file, const struct directive *d, const char *sentence)
{
	CLEANUP(free_p) char *place = xfmt("%s:%u", file->path, d->line);

	notes_tally(file->notes, NOTE_ADVICE, place, "%s", sentence);
}

static void note_section(const struct ldirectord_file *file, const struct section *section)
{
	for (size_t i = 0; i < section->list.n; i++) {
		const struct directive *d = &section->list.v[i];

		if (strcmp(d->keyword, "emailalert") == 0)
			ldirectord_advise(file, d, "emailalert is not exported: " LVS_NO_MAIL);
		else if (lvs_listed(" fallbackcommand callback ", d->keyword))
			ldirectord_lose(file, d, LVS_NO_SCRIPTS);
		else if (strcmp(d->keyword, "execute") == 0)
			ldirectord_lose(file, d, "it starts another ldirectord: give that one's file to `sluice export --from`");
		else if (section == &file->global && lvs_listed(" real real6 checktype service request receive ", d->keyword))
			ldirectord_lose(file, d, "it belongs to no virtual server: indent it, and the lines before it");
		else if (!lvs_listed(KNOWN, d->keyword))
			ldirectord_lose(file, d, LVS_UNKNOWN);
	}
}

void ldirectord_note_unknown(const struct ldirectord_file *file)
{
	note_section(file, &file->global);
	for (size_t i = 0; i < file->virtuals.n; i++)
		note_section(file, &file->virtuals.v[i]);
}

const struct directive *section_find(const struct section *section, const char *keyword)
{
	for (size_t i = section->list.n; i--;)
		if (strcmp(section->list.v[i].keyword, keyword) == 0)
			return &section->list.v[i];
	return NULL;
}

const char *section_value(const struct section *section, const char *keyword, const char *usual)
{
	const struct directive *d = section_find(section, keyword);

	return d ? d->value : usual;
}

uint32_t section_number(const struct ldirectord_file *file, const struct section *section, const char *keyword, uint32_t max)
{
	const struct directive *d = section_find(section, keyword);
	uint32_t number = 0;

	if (d && (!lvs_number(d->value, max, &number) || !number))
		ldirectord_lose(file, d, LVS_UNREADABLE);
	return number;
}
