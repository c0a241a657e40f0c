/* Copies, compares and frees changes, whatever their kind of object. */
#include "core/model/change.h"

#include "base/text.h"

void change_fini(struct change *change)
{
	service_free(change->service);
	slice_free(change->slice);
	node_free(change->node);
	free(change->ns);
	free(change->name);
	*change = (struct change){ 0 };
}

bool change_unread(const struct change *change)
{
	if (change->service)
		return change->service->unread;
	return change->slice ? change->slice->unread : change->name && !change->gone;
}

struct wrong_value *change_wrong(const struct change *change)
{
	return change->service ? change->service->wrong : change->slice ? change->slice->wrong : NULL;
}

char *change_object(const struct change *change)
{
	static const char *const kinds[] = { "Service", "EndpointSlice", "Node" };
	const char *ns = change->ns, *name = change->name;

	if (change->service) {
		ns = change->service->ns;
		name = change->service->name;
	} else if (change->slice) {
		ns = change->slice->ns;
		name = change->slice->name;
	} else if (change->node) {
		name = change->node->name;
	}
	return xfmt("%s %s%s%s", kinds[change->kind], ns ? ns : "", ns ? "/" : "", name);
}

struct change change_share(const struct change *change)
{
	arena_share(change->service ? change->service->arena : change->slice ? change->slice->arena : change->node->arena);
	return (struct change){ .kind = change->kind, .service = change->service, .slice = change->slice, .node = change->node };
}

bool change_equal(const struct change *a, const struct change *b)
{
	if (a->service)
		return service_equal(a->service, b->service);
	return a->slice ? slice_equal(a->slice, b->slice) : node_equal(a->node, b->node);
}

char *change_owner(const struct change *change)
{
	if (change->service)
		return xfmt("%s/%s", change->service->ns, change->service->name);
	return change->slice ? xfmt("%s/%s", change->slice->ns, change->slice->service) : change_object(change);
}
