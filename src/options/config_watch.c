/* Compares the file given with --config to the configuration at the start. The file is checked by name every few seconds: a mounted
 * ConfigMap is changed by replacing a link, which a watch of the file would miss. */
#include "options/config_watch.h"

#include "base/log.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

static void identify(const char *path, char ret[96])
{
	struct stat st;

	ret[0] = 0;
	if (path && stat(path, &st) == 0)
		(void)snprintf(ret, 96, "%llx:%llx %lld %lld.%09ld", (unsigned long long)st.st_dev, (unsigned long long)st.st_ino, (long long)st.st_size,
			       (long long)st.st_mtim.tv_sec, st.st_mtim.tv_nsec);
}

bool config_logs_json(const struct config *config)
{
	return strcmp(config->logging_format, "json") == 0;
}

static void set_log(struct config_watch *watch, const struct config *config)
{
	watch->verbosity = config->verbosity;
	watch->json = config_logs_json(config);
	log_verbosity(watch->verbosity);
	log_json(watch->json);
}

void config_watch_init(struct config_watch *watch, const struct config *running)
{
	watch->running = running;
	identify(running->file, watch->seen);
	unit_file_init(&watch->unit);
	set_log(watch, running);
}

/* The keys that differ and need a restart. */
static void add_differences(const struct config *running, const struct config *now, struct text *ret)
{
	for (const struct option_row *row = config_rows; row->name; row++) {
		const struct config_key *key = config_key_of_option(row->name);
		bool in_place = row->offset == offsetof(struct config, verbosity) || row->offset == offsetof(struct config, logging_format);
		struct text a = { 0 }, b = { 0 };

		option_value(row, running, &a);
		option_value(row, now, &b);
		if (key && key->key && !in_place && strcmp(text_str(&a), text_str(&b)) != 0)
			config_add_name(ret, config_key_path(key, now->proxy_mode));
		text_fini(&a);
		text_fini(&b);
	}
}

static void take(struct config_watch *watch, const struct config *now)
{
	const char *running_mode = config_effective_mode(watch->running), *next_mode = config_effective_mode(now);
	struct text names = { 0 };

	if (now->verbosity != watch->verbosity || config_logs_json(now) != watch->json) {
		set_log(watch, now);
		log_info("config file=%s v=%d logging-format=%s", now->file, now->verbosity, now->logging_format);
	}
	add_differences(watch->running, now, &names);
	watch->needs_restart = names.n;
	if (names.n)
		log_warn("config file=%s has changed: a restart is needed for %s", now->file, text_str(&names));
	if (strcmp(running_mode, next_mode) != 0)
		log_warn("config file=%s now has the mode %s, so the next start can open or close node ports "
			 "and load balancer addresses: --proxy-mode=%s with --prefer-flags keeps them",
			 now->file, next_mode, running_mode);
	text_fini(&names);
}

void config_watch_look(struct config_watch *watch)
{
	struct config now;
	struct err err = { "" };
	char seen[sizeof(watch->seen)];

	identify(watch->running->file, seen);
	if (!seen[0] || strcmp(seen, watch->seen) == 0)
		return;
	strcpy(watch->seen, seen);
	if (config_again(watch->running, &now, &err) < 0)
		log_warn("%s: keeping the old configuration", err.text);
	else
		take(watch, &now);
	config_fini(&now);
}
