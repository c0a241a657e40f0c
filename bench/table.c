/* The numbers of a made-up cluster as manifests, and as the files that other programs read. */
#include "table.h"

#include "base/mem.h"

#include <err.h>
#include <errno.h>
#include <stdio.h>

#define PER_FILE 100
#define NODE_PORTS 2768
#define NODES 1000

/* Another order for each seed, and no number twice: an odd factor permutes the numbers below a power of two. */
static uint32_t scatter(const struct table *t, size_t i, uint32_t below)
{
	return ((uint32_t)i * 2654435761u + t->seed * 40503u) & (below - 1);
}

static uint32_t pod_ip(const struct table *t, size_t service, size_t endpoint)
{
	return 0x0a000000 + scatter(t, service * t->endpoints + endpoint, 1u << 22);
}

static uint32_t cluster_ip(const struct table *t, size_t i)
{
	return 0x0a600000 + scatter(t, i, 1u << 20);
}

static char *dotted(uint32_t ip, char ret[16])
{
	(void)snprintf(ret, 16, "%u.%u.%u.%u", ip >> 24, ip >> 16 & 255, ip >> 8 & 255, ip & 255);
	return ret;
}

void table_cluster_ip(const struct table *t, size_t i, uint8_t ret[4])
{
	uint32_t ip = cluster_ip(t, i);

	for (int byte = 0; byte < 4; byte++)
		ret[byte] = (uint8_t)(ip >> (24 - 8 * byte));
}

static void write_file(const char *path, struct text *text)
{
	CLEANUP(free_p) char *tmp = xfmt("%s.new", path);
	FILE *f = fopen(tmp, "w");

	if (!f || fwrite(text->s, 1, text->n, f) != text->n || fclose(f) != 0 || rename(tmp, path) != 0)
		err(1, "write %s", path);
	text_fini(text);
}

static void put_type(const struct table *t, size_t i, struct text *json)
{
	char ip[16];

	if (t->load_balancers && i % 10 == 0)
		text_add(json, "\"type\":\"LoadBalancer\",");
	else if (t->node_ports && i < NODE_PORTS)
		text_add(json, "\"type\":\"NodePort\",");
	text_add(json, "\"ports\":[{\"name\":\"http\",\"port\":80,\"targetPort\":8080");
	if (t->node_ports && i < NODE_PORTS)
		text_add(json, ",\"nodePort\":%zu", 30000 + i);
	text_add(json, "}]}");
	if (t->load_balancers && i % 10 == 0)
		text_add(json, ",\"status\":{\"loadBalancer\":{\"ingress\":[{\"ip\":\"%s\"}]}}", dotted(0xc6120000 + (uint32_t)i / 10, ip));
}

void table_service(const struct table *t, size_t i, size_t from, size_t to, struct text *json)
{
	char ip[16];

	text_add(json, "{\"apiVersion\":\"v1\",\"kind\":\"Service\",\"metadata\":{\"name\":\"s%zu\",\"namespace\":\"bench\"},\"spec\":{\"clusterIP\":\"%s\",", i,
		 dotted(cluster_ip(t, i), ip));
	put_type(t, i, json);
	text_add(json, "},\n{\"apiVersion\":\"discovery.k8s.io/v1\",\"kind\":\"EndpointSlice\",\"metadata\":{\"name\":\"s%zu-x\",\"namespace\":\"bench\","
		 "\"labels\":{\"kubernetes.io/service-name\":\"s%zu\"}},\"addressType\":\"IPv4\",\"ports\":[{\"name\":\"http\",\"port\":8080}],\"endpoints\":[", i, i);
	for (size_t e = from; e < to; e++)
		text_add(json, "%s\n{\"addresses\":[\"%s\"],\"conditions\":{\"ready\":true,\"serving\":true,\"terminating\":false},\"nodeName\":\"node-%zu\","
			 "\"targetRef\":{\"kind\":\"Pod\",\"name\":\"s%zu-%zu\",\"namespace\":\"bench\",\"uid\":\"%08x-0000-4000-8000-%012zx\"}}",
			 e > from ? "," : "", dotted(pod_ip(t, i, e), ip), (i * t->endpoints + e) % NODES, i, e, (unsigned)i, e);
	text_add(json, "]}");
}

void table_file(const struct table *t, const char *dir, const char *name, size_t from, size_t to, size_t skip)
{
	CLEANUP(free_p) char *path = xfmt("%s/%s.json", dir, name);
	struct text json = { 0 };

	text_add(&json, "{\"apiVersion\":\"v1\",\"kind\":\"List\",\"items\":[");
	for (size_t i = from; i < to; i++) {
		text_add(&json, "%s\n", i > from ? "," : "");
		table_service(t, i, skip, t->endpoints, &json);
	}
	text_add(&json, "]}\n");
	write_file(path, &json);
}

void table_write(const struct table *t, const char *dir)
{
	const size_t shared = t->services - 1, step = t->per_file ? t->per_file : PER_FILE;

	for (size_t from = 0; from < shared; from += step) {
		CLEANUP(free_p) char *name = xfmt("part-%zu", from / step);

		table_file(t, dir, name, from, from + step < shared ? from + step : shared, 0);
	}
	table_file(t, dir, "last", shared, t->services, 0);
}

void table_ipvsadm(const struct table *t, const char *path)
{
	struct text rules = { 0 };
	char vip[16], ip[16];

	for (size_t i = 0; i < t->services; i++) {
		text_add(&rules, "-A -t %s:80 -s rr\n", dotted(cluster_ip(t, i), vip));
		for (size_t e = 0; e < t->endpoints; e++)
			text_add(&rules, "-a -t %s:80 -r %s:8080 -m -w 1\n", vip, dotted(pod_ip(t, i, e), ip));
	}
	write_file(path, &rules);
}

void table_keepalived(const struct table *t, const char *path, size_t skip)
{
	struct text conf = { 0 };
	char ip[16];

	for (size_t i = 0; i < t->services; i++) {
		text_add(&conf, "virtual_server %s 80 {\n lb_algo rr\n lb_kind NAT\n protocol TCP\n", dotted(cluster_ip(t, i), ip));
		for (size_t e = i + 1 == t->services ? skip : 0; e < t->endpoints; e++)
			text_add(&conf, " real_server %s 8080 {\n  weight 1\n }\n", dotted(pod_ip(t, i, e), ip));
		text_add(&conf, "}\n");
	}
	write_file(path, &conf);
}
