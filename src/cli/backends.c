/* Reads backends from the command line, and writes them into requests. */
#include "cli/backends.h"

#include "cli/screen.h"
#include "serve/status_json.h"

#include <string.h>

static bool has(const struct backend_list *backends, const struct rs_key *at)
{
	for (size_t i = 0; i < backends->n; i++)
		if (rs_same(&backends->v[i].at, at))
			return true;
	return false;
}

/* Returns an enum exit_code. */
static int take_addresses(const char *command, const char *const *args, size_t n, struct backend_list *ret)
{
	struct rs_key at;

	ret->n = 0;
	if (!n)
		return say_usage(command, "the address of a backend is missing");
	if (n > BACKEND_LIST_MAX)
		return say_usage(command, "%zu addresses are too many: give at most %d at a time", n, BACKEND_LIST_MAX);
	for (size_t i = 0; i < n; i++) {
		if (backend_parse(args[i], &at) < 0)
			return say_usage(command,
					 "\"%s\" is not the address of a backend, like 10.1.0.5, 10.1.0.5:8080 or [fd00::5]:8080",
					 args[i]);
		if (!has(ret, &at))
			ret->v[ret->n++] = (struct backend){ .at = at };
	}
	return EXIT_DONE;
}

bool backends_take(const char *command, const char *run_dir, const char *const *args, size_t n, const char *service,
		   struct backend_list *ret)
{
	CLEANUP(free_p) char *name = NULL;

	if (take_addresses(command, args, n, ret) != EXIT_DONE ||
	    screen_name(command, run_dir, NULL, service, &name) != EXIT_DONE)
		return false;
	if (name && !service_valid(name)) {
		(void)say_usage(command, "option --service: \"%s\" is not NAMESPACE/NAME", name);
		return false;
	}
	for (size_t i = 0; name && i < ret->n; i++)
		strcpy(ret->v[i].service, name); /* service_valid() checks the length */
	return true;
}

char *backends_path(const char *path, const struct backend *backends, size_t n)
{
	struct text text = { 0 };
	char at[BACKEND_TEXT];

	text_add(&text, "%s?" ADDRESS_KEY "=", path);
	for (size_t i = 0; i < n; i++)
		text_add(&text, "%s%s", i ? "," : "", backend_format(&backends[i].at, at));
	if (*backends->service)
		text_add(&text, "&" SERVICE_KEY "=%s", backends->service);
	return text.s;
}

char *backend_state_path(const struct backend *backend, enum condition until)
{
	CLEANUP(free_p) char *path = backends_path(BACKEND_PATH, backend, 1);

	return xfmt("%s&" UNTIL_KEY "=%s", path, condition_word(until));
}
