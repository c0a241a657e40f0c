/* Answers questions that need newer objects than the watches and the regular lists guarantee. */
#include "source/kube/api_parts.h"

#include "source/kube/lookup.h"

void api_find_node(struct source *source, const char *name)
{
	struct kube_api *api = (struct kube_api *)source;

	if (api->running && api->n_watchers > OTHERS)
		kube_lookups_read(api->nodes, NULL, name);
}

bool api_is_current(struct source *source, const struct slice *slice, struct mono since)
{
	struct kube_api *api = (struct kube_api *)source;
	const uint64_t version = api->running ? kube_lookups_version(api->slices, slice->ns, slice->name, since) : 0;

	return version && version <= model_versions(api->sink.model).heard;
}

bool api_has_nodes(struct source *source, struct mono since)
{
	struct kube_api *api = (struct kube_api *)source;
	struct kube_watcher *others = &api->watchers[OTHERS];

	if (!api->running || api->n_watchers <= OTHERS)
		return api->running;
	if (kube_follow_refresh(&others->follow, api->others_listed, since, mono_now()))
		return true;
	watcher_schedule(others);
	return false;
}

enum nodes_known api_list_nodes(struct source *source, struct mono since)
{
	struct kube_api *api = (struct kube_api *)source;
	struct kube_watcher *others = &api->watchers[OTHERS];
	const struct mono due = kube_follow_due(&others->follow);
	enum nodes_known known;

	if (!api->running || api->n_watchers <= OTHERS)
		return NODES_CURRENT;
	known = kube_follow_renew(&others->follow, api->others_listed, since);
	if (kube_follow_due(&others->follow).ms != due.ms)
		watcher_schedule(others);
	return known;
}
