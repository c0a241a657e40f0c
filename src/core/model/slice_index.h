/* Finds the EndpointSlices that have an endpoint or a node, without a walk through all of them.
 *
 * Each endpoint belongs to a bucket: that of its node, or of its address if it names no node. A node
 * has few pods, so this is nearly as selective as an index of addresses, and much smaller. */
#pragma once
#include "base/map.h"
#include "core/model/slice.h"

#define SLICE_BUCKETS 1021

struct slice_index {                       /* {0} is empty */
	struct map buckets[SLICE_BUCKETS]; /* struct slice, borrowed */
};
void slice_index_fini(struct slice_index *index);
void slice_index_replace(struct slice_index *index, const struct slice *was, struct slice *is); /* either may be NULL */

/* node: as in struct slice_endpoint. ip counts only if node is 0. */
static inline size_t slice_bucket(uint64_t node, const struct ip *ip)
{
	return (node ? node : rs_number(&(struct rs_key){ .ip = *ip })) % SLICE_BUCKETS;
}
