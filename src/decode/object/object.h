/* Converts a Kubernetes object, as a JSON tree, to a change of the model. Used for manifests and for the API
 * server. */
#pragma once
#include "base/err.h"
#include "core/model/model.h"

struct json_t;

/* What an unknown field was probably meant to be. */
enum field_meant {
	MEANT_NOTHING,
	MEANT_FIELD,    /* one that its kind has, other than these: */
	MEANT_ADDRESS,  /* the cluster IP of a Service */
	MEANT_BACKENDS, /* one without which a slice has none */
};

/* What is wrong with an object, and where. */
#define OBJECT_PATH_MAX 256
struct object_error {
	char path[OBJECT_PATH_MAX]; /* "spec.ports[0].port"; "": the object itself */
	char kind[32];              /* "Service"; "": unknown */
	char name[320];             /* "namespace/name"; "": unknown */
	char reason[320];           /* "must be a number from 1 to 65535, is 70000" */
	enum field_meant meant;     /* set by kube_object_unknown() */
};
enum object_result {
	OBJECT_OK,      /* ret_change is set. If error has a reason, it names a part that was ignored */
	OBJECT_SKIPPED, /* not a kind that we read, or not for sluice to serve. error says why, with kind and name if known */
	OBJECT_NO_ADDRESS, /* the same, but worth a warning: a Service without clusterIP, or a slice without Service */
	OBJECT_INVALID, /* only error is set */
};

/* Decodes a Service (v1), EndpointSlice (discovery.k8s.io/v1) or Node (v1), with the API server's defaults. If kind or
 * apiVersion is one of these with a spelling mistake, the object is OBJECT_INVALID. A
 * Service or slice that a proxy must not serve (headless, ExternalName, service-proxy-name label, FQDN) is
 * OBJECT_SKIPPED. The caller splits a List into its items. */
enum object_result kube_object_decode(const struct json_t *json, struct change *ret_change, struct object_error *ret_error);

/* The same for an object that an API server has accepted, so nobody will correct it: ignores ports and
 * endpoints that are not valid for us, with a warning, and keeps the rest of the object. */
enum object_result kube_object_accept(const struct json_t *json, struct change *ret_change, struct object_error *ret_error);

/* The object was deleted, or no longer concerns us: ret_change only names it. Reads only kind and
 * names, so other errors in it do not matter. OBJECT_OK, OBJECT_SKIPPED (not a kind that we read),
 * OBJECT_INVALID. */
enum object_result kube_object_gone(const struct json_t *json, struct change *ret_change, struct object_error *ret_error);

/* For an object that is OBJECT_INVALID: ret_change only says that it exists, with unread set. Reads only
 * kind, names and labels; kind and apiVersion may be misspelt. OBJECT_OK, OBJECT_SKIPPED (no Service
 * depends on it; ret_change only names it), OBJECT_INVALID (it has no readable name). */
enum object_result kube_object_unread(const struct json_t *json, struct change *ret_change, struct object_error *ret_error);

/* Calls each() for fields that a Service or EndpointSlice does not have, with the nearest name that it has. object: as the
 * functions above have set it; for other kinds, nothing happens. */
typedef void object_remark_fn(void *ctx, const struct object_error *remark);
void kube_object_unknown(const struct json_t *json, const struct object_error *object, object_remark_fn *each, void *ctx);
/* The same for valid settings that have no effect, or another one than it seems. change: what json was decoded to. */
void kube_object_no_effect(const struct json_t *json, const struct change *change, const struct object_error *object,
		       object_remark_fn *each, void *ctx);

/* Call this before model_tell(). Each annotation with a wrong value gets the one that the object has in the model. If a way of
 * forwarding is wrong and has no earlier one, the Service becomes unread. */
void kube_object_keep(struct change *change, const struct model *model);
/* Calls each() for these annotations, with what is used in their place. */
void kube_object_wrong(const struct change *change, const struct object_error *object, object_remark_fn *each, void *ctx);

#define KUBE_FROM_ENDPOINTS "sluice/from-endpoints" /* a label of these slices */
/* For Endpoints (v1): a list of EndpointSlices that say the same; they may be invalid. NULL: another kind. owned: json_decref() */
struct json_t *kube_endpoints_slices(const struct json_t *json);

/* The apiVersion of a kind that we read; NULL for any other kind. */
const char *kube_object_version(const char *kind);

struct text;
void annotations_reference(struct text *ret); /* all annotations sluice/…, as a Markdown table */

/* An annotation of Services, as a short file has it. */
#define ANNOTATION_PREFIX "sluice/"
struct service_setting {
	const char *name; /* without the prefix */
	const struct syntax *syntax;
	const char *standard; /* the default: a value, or the flag that has it; NULL: none */
	const char *help;
};
bool service_setting_at(size_t i, struct service_setting *ret); /* false: there are no more */
void settings_drop_prefixes(char *message); /* "set sluice/scheduler" becomes "set scheduler" */
/* What a long file has for a term of keepalived or ldirectord: "sluice/scheduler" for "lb_algo". NULL: word is none. */
const char *annotation_translate(const char *word);
