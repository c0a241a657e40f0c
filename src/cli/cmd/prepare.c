/* `sluice prepare`: chooses the size of IPVS's table before anything loads the module. */
#include "cli/cmd/commands.h"

#include "kernel/ipvs/table_size.h"

#include <inttypes.h>

static int run(void *target, const char *const *args, size_t n)
{
	const uint64_t buckets = table_size_buckets();
	struct err err = { "" };
	struct text text = { 0 };
	const int bits = buckets ? 0 : table_size_propose(&err);

	if (bits < 0) {
		say("%s: IPVS may get a small table. "
		    "As root, put \"options ip_vs conn_tab_bits=%u\" into /etc/modprobe.d/ip_vs.conf",
		    err.text, table_size_bits());
		return EXIT_DONE; /* a failed init container would leave the node without a proxy */
	}
	if (buckets)
		text_add(&text, "ip_vs is loaded already, and keeps its %" PRIu64 " buckets\n", buckets);
	else
		text_add(&text, "ip_vs will get %u buckets, unless you have set conn_tab_bits yourself\n", 1u << bits);
	return put_text(&text);
}

static const struct option_row rows[] = { { 0 } };

const struct command command_prepare = {
	.name = "prepare",
	.brief = "size the IPVS connection table at boot",
	.text = "Writes a size that fits this machine's memory to " TABLE_SIZE_FILE ", for when the module ip_vs\n"
		"is loaded. It loads nothing, and changes no traffic. The chart and the package run it.\n"
		"A failure is only a warning, so that it never keeps sluice from starting.",
	.options.rows = rows,
	.size = 1,
	.run = run,
};
