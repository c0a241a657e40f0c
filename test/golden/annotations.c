/* Prints the table of docs/reference/annotations.md, or with an argument the settings of sluice.yaml(5). */
#include "base/text.h"
#include "decode/object/object.h"
#include "decode/object/syntax.h"

#include <stdio.h>
#include <string.h>

static void add_man_entry(const struct service_setting *setting, struct text *ret)
{
	CLEANUP(free_p) char *help = xstrdup(setting->help);
	const size_t n = strlen(ANNOTATION_PREFIX);

	for (char *at = help; (at = strstr(at, ANNOTATION_PREFIX));)
		memmove(at, at + n, strlen(at + n) + 1);
	for (char *at = help; (at = strchr(at, '`'));)
		*at = '*';
	text_add(ret, "\n*%s*\n\t%s\n\tValue: %s.", setting->name, help, setting->syntax->text);
	if (setting->standard)
		text_add(ret, " Default: %s*%s*.", *setting->standard == '-' ? "the daemon's " : "", setting->standard);
	text_add(ret, "\n");
}

int main(int argc, char **argv)
{
	struct service_setting setting;
	struct text text = { 0 };

	if (argc == 1)
		annotations_reference(&text);
	for (size_t i = 0; argc > 1 && service_setting_at(i, &setting); i++)
		add_man_entry(&setting, &text);
	(void)fputs(text_str(&text), stdout);
	text_fini(&text);
	return 0;
}
