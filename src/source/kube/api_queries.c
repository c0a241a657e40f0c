/* Answers questions that the permanent watches do not: about other Nodes, the latest slice, and kube-proxy. */
#include "source/kube/api_parts.h"

#include "base/text.h"
#include "base/timer.h"
#include "core/model/slice_index.h"
#include "source/kube/claims.h"
#include "source/kube/http.h"
#include "source/kube/lookup.h"
#include "source/kube/messages.h"

#include <errno.h>
#include <string.h>

/* A kubelet rewrites its Node this often, so watching for this long costs the server as many objects as a new list. */
#define OTHERS_KEEP_MS 300000

static void forget_if_unused(void *ctx, const struct node *node)
{
	struct kube_api *api = ctx;
	const size_t bucket = slice_bucket(slice_number(node->name), &(struct ip){ 0 });

	if (strcmp(node->name, api->options.node) != 0 && !model_slices_in(api->sink.model, bucket)->n)
		api_take_node(api, &(struct change){ .kind = CHANGE_NODE, .gone = true, .name = xstrdup(node->name) });
}

/* The model keeps the Nodes with endpoints, as they were last seen. */
static void on_others_unused(uv_timer_t *timer)
{
	struct kube_api *api = timer->data;
	struct kube_watcher *others = &api->watchers[OTHERS];

	timer_once(timer, on_others_unused, OTHERS_KEEP_MS);
	if (others->follow.list.open) /* an unfinished list would hide the Nodes that are read by name */
		return;
	api->has_others = false;
	api->others_since = MONO_NEVER;
	kube_call_cancel(TAKE(others->call));
	kube_follow_pause(&others->follow);
	watcher_schedule(others);
	model_each_node(api->sink.model, forget_if_unused, api);
}

bool api_find_node(struct source *source, const char *name, struct mono since)
{
	struct kube_api *api = (struct kube_api *)source;
	uint64_t version;

	if (!api->running || !api->options.node || api->has_others)
		return true;
	if (!uv_is_active((uv_handle_t *)&api->others_unused))
		timer_once(&api->others_unused, on_others_unused, OTHERS_KEEP_MS);
	return kube_lookups_read(api->nodes, NULL, name, since, &version) && !api->watchers[OTHERS].follow.list.open &&
	       !burst_is_pending(&api->burst);
}

bool api_is_current(struct source *source, const struct slice *slice, struct mono since)
{
	struct kube_api *api = (struct kube_api *)source;
	uint64_t version = 0;

	return api->running && kube_lookups_read(api->slices, slice->ns, slice->name, since, &version) && version &&
	       version <= model_versions(api->sink.model).heard;
}

enum nodes_known api_follow_nodes(struct source *source)
{
	struct kube_api *api = (struct kube_api *)source;
	const struct mono now = mono_now();

	if (!api->running || !api->options.node)
		return api->running ? NODES_CURRENT : NODES_LATER;
	timer_once(&api->others_unused, on_others_unused, OTHERS_KEEP_MS);
	if (!mono_set(api->others_since)) {
		api->others_since = api->watchers[OTHERS].follow.next = now;
		watcher_schedule(&api->watchers[OTHERS]);
	}
	if (api->has_others)
		return NODES_CURRENT;
	return now.ms - api->others_since.ms < api->options.nodes_ms ? NODES_COMING : NODES_LATER;
}

/* A server that has just started forbids everything. So a missing Node or a missing permission counts only while the Node,
 * which sluice may always read, can be followed. */
int kube_api_claims(struct source *source, const struct node *self, struct mono since, struct kube_claims *ret, struct err *err)
{
	struct kube_api *api = (struct kube_api *)source;
	const struct kube_follow *own = &api->watchers[NODES].follow;
	struct kube_claims claims;
	int r;

	if (!api->claims)
		api->claims = claims_query_new(api->http, api->options.node);
	r = claims_query_get(api->claims, self, since, &claims, err);
	if (r < 0)
		return r;
	if (claims.unsure && own->trouble.tries) {
		CLEANUP(free_p) char *line = kube_trouble_line(kube_http_server(api->http), own->kind, &own->trouble);

		return err_set(err, -EAGAIN, "%s", line);
	}
	if (!own->list.complete || burst_is_pending(&api->burst))
		return -EINPROGRESS;
	*ret = claims;
	return 0;
}
