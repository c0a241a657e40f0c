/* Passes on the questions that the permanent watches do not answer: about other Nodes, the latest slice, and kube-proxy. */
#include "source/kube/api_parts.h"

#include "base/text.h"
#include "source/kube/claims.h"
#include "source/kube/http.h"
#include "source/kube/lookup.h"
#include "source/kube/messages.h"

#include <errno.h>

/* NULL: there is nothing to wait for, because the source has stopped, or watches all Nodes. */
static struct other_nodes *other_nodes_of(struct source *source)
{
	struct kube_api *api = (struct kube_api *)source;

	return api->running && api->options.node ? &api->other_nodes : NULL;
}

bool api_has_node(struct source *source, const char *name, struct mono since)
{
	struct other_nodes *nodes = other_nodes_of(source);

	return !nodes || other_nodes_have(nodes, name, since);
}

bool api_has_peer(struct source *source, const char *name, const struct ip *ip)
{
	struct other_nodes *nodes = other_nodes_of(source);

	return !nodes || other_nodes_have_peer(nodes, name, ip);
}

bool api_has_nodes(struct source *source, struct mono since, bool if_few)
{
	struct other_nodes *nodes = other_nodes_of(source);

	return nodes ? other_nodes_have_all(nodes, since, if_few) : ((struct kube_api *)source)->running;
}

void api_keep_nodes(struct source *source, enum node_need need)
{
	struct other_nodes *nodes = other_nodes_of(source);

	if (nodes)
		other_nodes_keep(nodes, need);
}

bool api_is_current(struct source *source, const struct slice *slice, struct mono since)
{
	struct kube_api *api = (struct kube_api *)source;
	uint64_t version = 0;

	return api->running && kube_lookups_read(api->slices, slice->ns, slice->name, since, &version) && version &&
	       version <= model_versions(api->sink.model).heard;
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
