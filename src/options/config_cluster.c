/* Options about pods, masquerading, node ports and external addresses: text → values. */
#include "options/config.h"

#include "base/text.h"
#include "core/drain/operator_drain.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#define RANGE_BITS_MIN 8

static bool given(const char *text)
{
	return text && *text;
}

static int parse_ranges(const struct config *config, const char *option, const char *text, struct cidrs *ret, struct err *err)
{
	struct err cause;

	return given(text) && cidrs_parse(text, ret, &cause) < 0 ? config_refuse(config, err, option, "%s", cause.text) : 0;
}

static void check_loopback(struct config *config)
{
	struct config_cluster *cluster = &config->cluster;
	struct err remark;

	for (size_t i = 0; i < cluster->node_ports.list.n; i++)
		cluster->node_ports_loopback |= ip_is_loopback(&cluster->node_ports.list.v[i].ip);
	if (!cluster->node_ports_loopback)
		return;
	(void)config_refuse(config, &remark, "nodeport-addresses", "no node port is served at localhost: IPVS cannot do that");
	config_report(config, PROBLEM_LOCALHOST_PORTS, remark.text);
}

/* Ranges, and the words "primary", "localhost" and "all". */
static int parse_node_ports(struct config *config, struct err *err)
{
	struct config_cluster *ret = &config->cluster;
	const char *text = config->node_port_addresses;
	CLEANUP(free_p) char *copy = xstrdup(given(text) ? text : "");
	char *save = NULL;

	for (char *word = strtok_r(copy, ", ", &save); word; word = strtok_r(NULL, ", ", &save)) {
		const char *ranges = word;

		if (strcmp(word, "all") == 0)
			ranges = "0.0.0.0/0,::/0";
		else if (strcmp(word, "localhost") == 0)
			ranges = "127.0.0.0/8,::1/128";
		if (strcmp(word, "primary") == 0)
			ret->node_ports_primary = true;
		else if (parse_ranges(config, "nodeport-addresses", ranges, &ret->node_ports, err) < 0)
			return -EINVAL;
	}
	check_loopback(config);
	return 0;
}

static int check_port_range(const struct config *config, struct err *err)
{
	const char *text = given(config->node_port_range) ? config->node_port_range : "30000-32767";
	int low, high;
	char rest;

	if (sscanf(text, "%5d-%5d%c", &low, &high, &rest) != 2 || low < 1 || low > high || high > 65535)
		return config_refuse(config, err, "service-node-port-range", "\"%s\" is not a range of ports like 30000-32767", text);
	return 0;
}

static int parse_device(const struct config *config, const char *option, const char *text, char ret[IFNAMSIZ], struct err *err)
{
	if (!given(text) || strlen(text) >= IFNAMSIZ)
		return config_refuse(config, err, option, "--detect-local-mode needs the name of a device here");
	strcpy(ret, text);
	return 0;
}

static int parse_pod_cidrs(const struct config *config, struct kernel_traffic *ret, struct err *err)
{
	struct cidrs cidrs = { 0 };
	int code = parse_ranges(config, "cluster-cidr", config->cluster_cidr, &cidrs, err);

	if (!code && cidrs.list.n > POD_CIDRS_MAX)
		code = config_refuse(config, err, "cluster-cidr", "more than %d ranges", POD_CIDRS_MAX);
	for (size_t i = 0; !code && i < cidrs.list.n; i++)
		ret->pod_cidrs[ret->n_pod_cidrs++] = cidrs.list.v[i];
	free(cidrs.list.v);
	return code;
}

/* Without --bind-mode=route the ranges are checked, but not used. */
static int parse_binding(const struct config *config, struct kernel_binding *ret, struct err *err)
{
	struct cidrs cidrs = { 0 };
	int code = parse_ranges(config, "service-cidr", config->service_cidr, &cidrs, err);

	ret->routes = given(config->bind_mode) && strcmp(config->bind_mode, "route") == 0;
	if (!code && cidrs.list.n > RANGES_MAX / 2) /* the other half is for the ranges of an earlier run */
		code = config_refuse(config, err, "service-cidr", "more than %d ranges", RANGES_MAX / 2);
	for (size_t i = 0; !code && i < cidrs.list.n; i++) {
		const struct cidr *range = &cidrs.list.v[i];

		if (range->bits < RANGE_BITS_MIN || range->bits == ip_size(&range->ip) * 8)
			code = config_refuse(config, err, "service-cidr", "a range must be /%d or smaller, and more than one address", RANGE_BITS_MIN);
		else if (ret->routes)
			ret->ranges[ret->n_ranges++] = *range;
	}
	free(cidrs.list.v);
	return code;
}

/* How to recognise pods. */
static int parse_local_mode(const struct config *config, struct config_cluster *ret, struct err *err)
{
	const char *mode = config->detect_local_mode;

	if (!given(mode) || strcmp(mode, "ClusterCIDR") == 0)
		return parse_pod_cidrs(config, &ret->traffic, err);
	if (strcmp(mode, "BridgeInterface") == 0)
		return parse_device(config, "pod-bridge-interface", config->bridge_interface, ret->traffic.pod_device, err);
	ret->pods_by_node = strcmp(mode, "NodeCIDR") == 0;
	ret->traffic.pod_device_prefix = !ret->pods_by_node;
	return ret->pods_by_node ? 0 : parse_device(config, "pod-interface-name-prefix", config->interface_name_prefix, ret->traffic.pod_device, err);
}

/* Has a --service-cidr range an address in common with one of these? */
static bool overlaps(const struct kernel_binding *binding, const struct cidr *others, size_t n)
{
	for (size_t i = 0; i < binding->n_ranges; i++)
		for (size_t j = 0; j < n; j++)
			if (cidr_has(&binding->ranges[i], &others[j].ip) || cidr_has(&others[j], &binding->ranges[i].ip))
				return true;
	return false;
}

static bool is_host_and_port(const char *text)
{
	const size_t name = strspn(text, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-.");
	const size_t v6 = *text == '[' ? 1 + strspn(text + 1, "0123456789abcdefABCDEF:.") : 0;
	const char *rest = v6 > 1 && text[v6] == ']' ? text + v6 + 1 : text + name;
	const unsigned long port = *rest == ':' && !rest[1 + strspn(rest + 1, "0123456789")] ? strtoul(rest + 1, NULL, 10) : 0;

	return rest != text && (!*rest || (port >= 1 && port <= UINT16_MAX));
}

/* Through the Service that it serves itself, sluice could never learn that the Service's backends have moved. */
static int check_api_server(struct config *config, struct err *err)
{
	CLEANUP(free_p) char *copy = given(config->api_direct) ? xstrdup(config->api_direct) : NULL;

	config->api_direct = copy ? config->api_direct : NULL;
	config->api_service = given(config->api_service) ? config->api_service : NULL;
	for (char *rest = copy, *word; (word = strsep(&rest, ","));)
		if (!is_host_and_port(word))
			return config_refuse(config, err, "api-server-direct",
					     "\"%s\" is not like 192.0.2.10, [2001:db8::10]:6443 or control-1:6443", word);
	if (config->api_direct && config->manifests)
		return config_refuse(config, err, "api-server-direct", "needs a cluster: leave it out with --manifests");
	if (config->api_service && !service_valid(config->api_service))
		return config_refuse(config, err, "api-server-service", "\"%s\" is not NAMESPACE/NAME", config->api_service);
	if (config->api_service && !config->api_direct)
		return config_refuse(config, err, "api-server-service", "needs --api-server-direct with the API servers' own "
				     "addresses, or stale endpoints would lock sluice out");
	return 0;
}

static int parse_directors(const struct config *config, struct director_names *ret, struct err *err)
{
	CLEANUP(free_p) char *node = NULL;
	struct err cause;

	if (!given(config->directors))
		return 0;
	if (!config->manifests)
		return config_refuse(config, err, "directors", "needs --manifests; in a cluster, use `sluice wait --cluster`");
	if (config_node(config, &node, &cause) < 0 || director_names_parse(config->directors, node, ret, &cause) < 0)
		return config_refuse(config, err, "directors", "%s", cause.text);
	return 0;
}

int config_check_cluster(struct config *config, struct err *err)
{
	struct config_cluster *o = &config->cluster;

	o->traffic = kernel_traffic_standard;
	if (config->masquerade_bit > 31)
		return config_refuse(config, err, "iptables-masquerade-bit", "must be from 0 to 31");
	o->traffic.mark = 1u << config->masquerade_bit;
	o->traffic.masquerade_all = config->masquerade_all;
	o->traffic.director = config->manifests != NULL;
	o->traffic.untracked = strcmp(config->connection_tracking, "off") == 0;
	if (given(config->connection_sync) && sync_daemon_parse(config->connection_sync, &o->sync) < 0)
		return config_refuse(config, err, "connection-sync", "\"%s\" is not like eth1 or eth1:51, with an id up to 255",
				     config->connection_sync);
	/* A director that gets a connection back still has its old window in conntrack. A packet outside of that would be tracked
	 * again after IPVS, and get another source port. */
	config->conntrack.tcp_be_liberal |= *o->sync.device != 0;
	if (config->hook_port > 65535)
		return config_refuse(config, err, "hook-port", "must be from 0 to 65535");
	o->traffic.hook_port = o->traffic.untracked ? 0 : (uint16_t)config->hook_port; /* the way there is address translation */
	if (parse_binding(config, &o->traffic.binding, err) < 0 || parse_local_mode(config, o, err) < 0 ||
	    parse_node_ports(config, err) < 0 || check_port_range(config, err) < 0 || check_api_server(config, err) < 0 ||
	    parse_ranges(config, "allowed-external-ips", config->allowed_external, &o->external, err) < 0 ||
	    parse_ranges(config, "skip-addresses", config->skipped, &o->skipped, err) < 0 ||
	    parse_directors(config, &o->directors, err) < 0)
		return -EINVAL;
	if (o->traffic.untracked && (o->traffic.masquerade_all || o->traffic.n_pod_cidrs || *o->traffic.pod_device || o->pods_by_node))
		return config_refuse(config, err, "connection-tracking", "off masquerades no client, which --masquerade-all, --cluster-cidr and the other modes of "
			       "--detect-local-mode ask for: remove them");
	/* A range that is local as a whole refuses everything that is not served, so no other program can serve an address in it. */
	if (overlaps(&o->traffic.binding, o->skipped.list.v, o->skipped.list.n))
		return config_refuse(config, err, "skip-addresses", "with --bind-mode=route, everything in a --service-cidr range that sluice does not serve is refused: "
			       "remove --service-cidr");
	if (overlaps(&o->traffic.binding, o->traffic.pod_cidrs, o->traffic.n_pod_cidrs)) /* this node could not reach those pods */
		return config_refuse(config, err, "service-cidr", "a range contains addresses of pods (--cluster-cidr)");
	return 0;
}

void config_read_resolvers(struct config_cluster *cluster, const char *path)
{
	FILE *f = fopen(path, "re");
	char line[256], word[IP_TEXT];
	struct ip ip;

	while (f && cluster->n_resolvers < ARRAY_SIZE(cluster->resolvers) && fgets(line, sizeof(line), f))
		if (sscanf(line, " nameserver %45s", word) == 1 && ip_parse(word, &ip) == 0 && !ip_is_loopback(&ip))
			cluster->resolvers[cluster->n_resolvers++] = (struct taken){ .ip = ip, .owner = "a DNS server of this node", .allow_lb = true };
	if (f)
		(void)fclose(f);
}
