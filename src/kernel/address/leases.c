/* Keeps the addresses of FIT_DEVICE. The caller decides which they are. */
#include "kernel/address/leases.h"

#include <errno.h>
#include <linux/if_addr.h>
#include <linux/rtnetlink.h>
#include <string.h>

#define ROOM 128
#define PER_SEND 200

int leases_open(struct leases *leases, const char *device, struct err *err)
{
	int code = address_open(&leases->bound, device, err);

	if (code)
		return code;
	code = address_open(&leases->fit, FIT_DEVICE, err);
	if (code)
		address_close(&leases->bound);
	return code;
}

void leases_close(struct leases *leases)
{
	address_close(&leases->bound);
	address_close(&leases->fit);
}

/* Fills device->bound. */
static int read_addresses(struct address *device, struct err *err)
{
	CLEANUP(kernel_ips_fini) struct kernel_ips ips = { 0 };

	return address_list(device, &ips, err);
}

static int raise_device(struct address *device, struct err *err)
{
	int code = address_prepare(device, err);

	if (!code)
		code = address_set_up(device, err);
	return code ? code : read_addresses(device, err);
}

/* Like those of address.c, it is never a source of this machine's own connections. The caller ends the message. */
static struct nlmsghdr *put_address(struct nl_batch *batch, uint16_t type, const struct address *device, const struct ip *ip,
				    uint32_t valid_s)
{
	const struct ifaddrmsg head = {
		.ifa_family = ip->family,
		.ifa_prefixlen = (uint8_t)(ip_size(ip) * 8),
		.ifa_flags = ip->family == AF_INET6 ? IFA_F_NODAD : 0,
		.ifa_scope = RT_SCOPE_HOST,
		.ifa_index = (unsigned)device->index,
	};
	const struct ifa_cacheinfo times = { .ifa_prefered = ip->family == AF_INET6 ? 0 : valid_s, .ifa_valid = valid_s };
	const uint16_t flags = type == RTM_NEWADDR ? NLM_F_CREATE | NLM_F_REPLACE : 0;
	struct nlmsghdr *nlh = nl_batch_put(batch, type, flags, &head, sizeof(head), ROOM);

	mnl_attr_put(nlh, IFA_LOCAL, ip_size(ip), ip->bytes);
	mnl_attr_put(nlh, IFA_CACHEINFO, sizeof(times), &times);
	return nlh;
}

static void put_lease(struct nl_batch *batch, const struct leases *leases, const struct ip *ip)
{
	if (!ips_have(&leases->fit.bound, ip)) { /* another bind mode may have bound it, without the metric */
		struct nlmsghdr *nlh = put_address(batch, RTM_NEWADDR, &leases->bound, ip, UINT32_MAX /* for ever */);

		mnl_attr_put_u32(nlh, IFA_RT_PRIORITY, BOUND_METRIC);
		nl_batch_end(batch, nlh);
	}
	nl_batch_end(batch, put_address(batch, RTM_NEWADDR, &leases->fit, ip, LEASE_S));
}

static void put_ends(struct nl_batch *batch, const struct address *device, const struct ips *staying)
{
	for (size_t i = 0; i < device->bound.list.n; i++)
		if (!ips_have(staying, &device->bound.list.v[i]))
			nl_batch_end(batch, put_address(batch, RTM_DELADDR, device, &device->bound.list.v[i], 0));
}

static int send_all(struct address *device, const struct nl_batch *batch, struct err *err)
{
	CLEANUP(free_p) int *codes = xreallocarray(NULL, batch->count, sizeof(*codes));

	nl_apply(&device->nl, batch, PER_SEND, codes);
	for (size_t i = 0; i < batch->count; i++)
		if (codes[i] && codes[i] != -EADDRNOTAVAIL) /* its lease has just run out */
			return err_set(err, codes[i], "change the addresses of " FIT_DEVICE ": %s", strerror(-codes[i]));
	return 0;
}

int leases_renew(struct leases *leases, const struct ips *fit, struct err *err)
{
	CLEANUP(nl_batch_fini) struct nl_batch batch = { 0 };
	int code = raise_device(&leases->bound, err);

	if (!code)
		code = raise_device(&leases->fit, err);
	if (code)
		return code;
	put_ends(&batch, &leases->fit, fit);
	for (size_t i = 0; i < fit->list.n; i++)
		if (ips_have(&leases->bound.bound, &fit->list.v[i])) /* only the reconciler binds, after the guard */
			put_lease(&batch, leases, &fit->list.v[i]);
	return send_all(&leases->fit, &batch, err);
}

int leases_remove(struct err *err)
{
	CLEANUP(nl_batch_fini) struct nl_batch batch = { 0 };
	struct address fit;
	int code = address_open(&fit, FIT_DEVICE, err);

	if (code)
		return code;
	code = read_addresses(&fit, err);
	put_ends(&batch, &fit, NULL);
	if (!code)
		code = send_all(&fit, &batch, err);
	if (!code)
		code = address_remove(&fit, err);
	address_close(&fit);
	return code == -EEXIST ? 0 : code; /* it is no dummy, so it is not ours */
}
