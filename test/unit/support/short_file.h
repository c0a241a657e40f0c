/* Loads texts as the versions of one file, and describes what the model then has, whatever the slices are called. */
#pragma once
#include "base/text.h"
#include "source/files/parse.h"

#include <string.h>

struct site {
	struct model *model;
	struct manifest_file *file;
	struct text said; /* at the last load */
	VEC(char *) rows;
	struct text table;
};

static inline void site_report(void *ctx, enum log_level level, const char *line)
{
	if (level == LOG_WARN)
		text_add(&((struct site *)ctx)->said, "%s\n", line);
}

/* "web 80/tcp 10.1.0.5:8080 web1 3" */
static inline void site_add_slice(struct site *site, const struct service_port *port, const struct slice *slice)
{
	const unsigned weight = slice->weight ? slice->weight : 1;
	char text[RS_TEXT];

	for (const struct slice_port *own = slice->ports; own && own < slice->ports + slice->n_ports; own++) {
		for (size_t i = 0; i < slice->n_endpoints && strcmp(own->name, port->name) == 0; i++) {
			const struct rs_key at = { .ip = slice->endpoints[i].ip, .port = own->port };

			*vec_push(&site->rows) = xfmt("%s %u/%s %s %s %u%s", slice->service, port->port, proto_name(own->proto),
						      rs_format(&at, text), slice_hostname(slice, i),
						      slice->endpoints[i].ready ? weight : 0, slice->backup ? " backup" : "");
		}
	}
}

static inline void site_add_service(void *ctx, const struct service *service)
{
	CLEANUP(free_p) char *name = xfmt("%s/%s", service->ns, service->name);
	struct site *site = ctx;
	const struct service_entry *entry = model_entry(site->model, name);
	char text[IP_TEXT];

	for (size_t i = 0; i < service->n_cluster_ips; i++)
		*vec_push(&site->rows) = xfmt("%s at %s %s %u", name, ip_format(&service->cluster_ips[i], text), service->sched,
					      service->affinity_s);
	for (size_t i = 0; i < service->n_ports; i++)
		for (size_t k = 0; k < entry->slices.n; k++)
			site_add_slice(site, &service->ports[i], entry->slices.v[k]);
}

static inline int site_row_cmp(const void *a, const void *b)
{
	return strcmp(*(char *const *)a, *(char *const *)b);
}

/* site: {0} at first. Returns the sorted rows; borrowed until the next load. */
static inline const char *site_load(struct site *site, const char *text)
{
	if (!site->model)
		*site = (struct site){ .model = model_new(), .file = manifest_file_new("x.yaml") };
	text_fini(&site->said);
	text_fini(&site->table);
	manifest_text_load(site->file, "x.yaml", text, strlen(text), false,
			   &(struct source_sink){ .ctx = site, .model = site->model, .report = site_report });
	(void)model_update(site->model, NULL, NULL);
	site->rows.n = 0;
	model_each_service(site->model, site_add_service, site);
	sort_rows((void *)site->rows.v, site->rows.n, sizeof(*site->rows.v), site_row_cmp);
	for (size_t i = 0; i < site->rows.n; i++) {
		text_add(&site->table, "%s\n", site->rows.v[i]);
		free(site->rows.v[i]);
	}
	return text_str(&site->table);
}

static inline void site_fini(struct site *site)
{
	manifest_file_free(site->file);
	model_free(site->model);
	text_fini(&site->said);
	text_fini(&site->table);
	free((void *)site->rows.v);
}
