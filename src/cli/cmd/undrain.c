/* `sluice undrain`: ends an operator drain. */
#include "cli/backends.h"
#include "cli/client.h"
#include "cli/cmd/commands.h"
#include "serve/status_json.h"

#include <jansson.h>

struct undrain_options {
	const char *run_dir, *service;
};

static int undrain(const char *run_dir, const struct backend *backend)
{
	CLEANUP(free_p) char *path = backends_path(UNDRAIN_PATH, backend, 1), *line = NULL;
	struct err err = { "" };
	char at[BACKEND_TEXT];
	json_t *answer;

	if (client_post(run_dir, path, &answer, &err) < 0)
		return say_failed(&err);
	json_decref(answer);
	line = xfmt("%s is no longer drained: it gets new connections if it works", backend_format(&backend->at, at));
	return put_sentence(line);
}

/* One that was not drained does not keep the others out of service. */
static int run(void *target, const char *const *args, size_t n)
{
	const struct undrain_options *o = target;
	struct backend_list backends;
	int code = EXIT_DONE;

	if (!backends_take("undrain", o->run_dir, args, n, o->service, &backends))
		return EXIT_USAGE;
	for (size_t i = 0; i < backends.n; i++)
		if (undrain(o->run_dir, &backends.v[i]) != EXIT_DONE)
			code = EXIT_FAILED;
	return code;
}

static const struct option_row rows[] = {
	{ "service", 0, OPTION_TEXT, 0, offsetof(struct undrain_options, service), "NAMESPACE/NAME", NULL, NULL,
	  "only the drain for this Service" },
	{ "run-dir", 0, OPTION_TEXT, 0, offsetof(struct undrain_options, run_dir), "DIR", "/run/sluice", NULL,
	  "run directory of the daemon to talk to" },
	{ 0 },
};

const struct command command_undrain = {
	.name = "undrain",
	.args = "ADDR[:PORT]...",
	.max_args = SIZE_MAX,
	.brief = "put a drained backend back into service",
	.text = "Ends what `sluice drain` began. The backend's weight goes up again if a Service lists it as ready; its open connections\n"
		"continue. An address without a port ends all operator drains of that address. `sluice drains` lists them.",
	.options.rows = rows,
	.size = sizeof(struct undrain_options),
	.run = run,
};
