/* Reads and writes the file of the addresses that were given up. */
#include "daemon/given_up_file.h"

#include "base/file.h"
#include "base/log.h"
#include "base/text.h"
#include "reconcile/reconcile.h"

#include <stdio.h>
#include <string.h>

void given_up_file_load(struct given_up_file *file, struct reconcile *reconcile)
{
	CLEANUP(free_p) char *path = xfmt("%s/" GIVEN_UP_FILE, file->run_dir);
	FILE *f = fopen(path, "re");
	char line[IP_TEXT + 1];
	struct ip ip;

	if (!f)
		return;
	while (fgets(line, sizeof(line), f)) {
		line[strcspn(line, "\n")] = 0;
		if (ip_parse(line, &ip) < 0)
			continue;
		ips_set(&file->saved, &ip, true);
		reconcile_add_given_up(reconcile, &ip);
	}
	(void)fclose(f);
}

void given_up_file_save(struct given_up_file *file, const struct reconcile *reconcile)
{
	const struct ips *now = reconcile_given_up(reconcile);
	CLEANUP(text_fini) struct text lines = { 0 };
	CLEANUP(free_p) char *path = NULL;
	char ip[IP_TEXT];

	if (ips_equal(now, &file->saved))
		return;
	path = xfmt("%s/" GIVEN_UP_FILE, file->run_dir);
	file->saved.list.n = 0;
	for (size_t i = 0; i < now->list.n; i++) {
		*vec_push(&file->saved.list) = now->list.v[i];
		text_add(&lines, "%s\n", ip_format(&now->list.v[i], ip));
	}
	if (!now->list.n)
		(void)unlink(path);
	else if (file_replace(path, 0600, false, lines.s, lines.n) < 0)
		log_warn("cannot write %s: %m. After a restart, `sluice status` will not report AddressGivenUp", path);
}
