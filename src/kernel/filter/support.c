/* Finds out whether the kernel supports the filter's rules, and loads their modules. No table changes. */
#include "kernel/filter/filter.h"

#include "kernel/filter/messages.h"
#include "kernel/module.h"

#include <assert.h>
#include <errno.h>
#include <string.h>

/* Without a message that ends the batch nf_tables undoes it, as for `nft --check`. Returns the kernel's first objection. */
static int try_out(struct filter *f, void (*put)(struct nl_batch *batch))
{
	CLEANUP(nl_batch_fini) struct nl_batch batch = { 0 };
	CLEANUP(free_p) int *codes = NULL;

	filter_put_begin(&batch);
	put(&batch);
	codes = xreallocarray(NULL, batch.count, sizeof(*codes));
	nl_apply(&f->nl, &batch, batch.count, codes);
	for (size_t i = 0; i < batch.count; i++)
		if (codes[i] && codes[i] != -ETIMEDOUT)
			return codes[i];
	return 0;
}

int filter_try(struct filter *f, struct err *err)
{
	const int code = try_out(f, filter_put_trial);

	if (code)
		return err_set(err, -EOPNOTSUPP,
			       "this kernel is too old or has no module nft_chain_nat: sluice needs nat chains for "
			       "IPv4 and IPv6 in one table, which Linux has since 5.3 (%s)",
			       strerror(-code));
	return 0;
}

int filter_try_second_try(struct filter *f, struct err *err)
{
	const int code = try_out(f, filter_put_second_try_trial);

	if (code)
		return err_set(err, -EOPNOTSUPP, "this kernel lacks one of the modules nft_limit, nft_log and nfnetlink_log (%s)",
			       strerror(-code));
	return 0;
}

int filter_try_hooks(struct filter *f, struct err *err)
{
	const int code = try_out(f, filter_put_hooks_trial);

	return code ? err_set(err, -EOPNOTSUPP, "this kernel lacks the module nft_redir (%s)", strerror(-code)) : 0;
}

int filter_try_queue(struct filter *f, struct err *err)
{
	const int code = try_out(f, filter_put_queue_trial);

	return code ? err_set(err, -EOPNOTSUPP, "this kernel lacks the module nft_queue (%s)", strerror(-code)) : 0;
}

bool filter_knows_own_sources(struct filter *f)
{
	return try_out(f, filter_put_sources_trial) == 0;
}

void filter_load(struct filter *f)
{
	const char *module = "";

	for (size_t i = 0; module; i++) {
		CLEANUP(nl_batch_fini) struct nl_batch batch = { 0 };
		int codes[8];

		filter_put_begin(&batch);
		module = filter_put_sample(&batch, i);
		assert(batch.count <= ARRAY_SIZE(codes));
		if (module && !module_loaded(module))
			nl_apply(&f->nl, &batch, batch.count, codes); /* undone, as in filter_try() */
	}
}
