/* What the decoders of Services, EndpointSlices and Nodes share. Also for decode/short. */
#pragma once
#include "decode/object/field.h"

/* Metadata of an object. Strings are borrowed from the tree. */
struct kube_meta {
	const char *ns, *name;
	const char *uid; /* "": none */
	int64_t created;
	struct field labels, annotations;
	bool accepted; /* see kube_object_accept() */
};

/* Sets the reason and returns result. */
enum object_result object_note(struct object_error *error, enum object_result result, const char *fmt, ...) PRINTF(3, 4);

/* Records a wrong field, which is ignored while the rest of the object is used. In a file, that is an error (PROBLEM_FILE).
 * The first one sets the path; later ones are appended to its reason. what: "must be …"; result: what happens instead. */
void object_mistake(const struct field *f, struct object_error *mistake, const char *what, const char *result);

/* Call this when a part of an object is not valid. For an object that the API server has accepted (mistake is
 * not NULL), moves error to mistake and returns true: only that part is ignored. Otherwise returns false:
 * the whole object is invalid. */
bool object_ignore(struct object_error *error, struct object_error *mistake);
/* As field_word(), but with mistake set, an unknown word counts as the first. */
bool object_word(const struct field *f, const char *const words[], size_t n, size_t *ret_word, struct object_error *error,
		 struct object_error *mistake);

/* Is this apiVersion in a group of another program, such as serving.knative.dev/v1? Such groups may have kinds with any name. */
bool kube_is_foreign(const char *version);

/* The label that says that an object is not for a service proxy; NULL: it has none. */
const char *kube_skip_label(const struct kube_meta *meta);

/* An address that a server can have: not loopback, unspecified, multicast, broadcast or link-local. */
bool kube_address(const struct field *f, struct ip *ret_ip, struct object_error *error);
const char *kube_address_flaw(const struct ip *ip); /* why it is none; NULL: it is one */

/* In any case; absent is TCP. */
bool kube_protocol(const struct field *f, uint8_t *ret_proto, struct object_error *error);
/* The arena space for a list of ports and their names; 0 if there are more than most. each: bytes for one port. */
size_t kube_ports_size(const struct field *ports, size_t each, size_t most);
/* A port's name: a DNS label; absent is "". */
bool kube_port_name(const struct field *f, const char **ret_name, struct object_error *error);

enum object_result kube_service_decode(const struct field *root, const struct kube_meta *meta, struct change *ret_change,
				       struct object_error *error);
enum object_result kube_slice_decode(const struct field *root, const struct kube_meta *meta, struct change *ret_change,
				     struct object_error *error);

enum object_result kube_node_decode(const struct field *root, const struct kube_meta *meta, struct change *ret_change,
				    struct object_error *error);

/* See kube_object_unread(). NULL: it does not concern us. */
struct service *kube_service_unread(const struct kube_meta *meta);
struct slice *kube_slice_unread(const struct kube_meta *meta);

/* Reads how clients outside the cluster reach a Service, except node ports, which its ports have. Ignores
 * invalid addresses and ranges, with a warning. balanced: it has the type LoadBalancer. */
bool kube_external(const struct field *root, const struct field *spec, const struct kube_meta *meta, bool balanced, struct service *service,
		   struct object_error *error, struct object_error *mistake);

/* "sluice/weight" for "weight" or "wieght"; NULL: no annotation has a name like this. */
const char *annotation_meant(const char *word);
/* For a Service from the API server: sets remark to the first label or annotation without effect, unless it has a reason. */
void kube_service_no_effect(const struct field *root, const struct service *service, struct object_error *remark);

/* Read the annotations sluice/…, and list wrong values in the object. False: the way of forwarding in a file is invalid, and so is
 * the Service. */
bool kube_service_annotations(const struct kube_meta *meta, struct service *service, struct object_error *error,
			      struct object_error *mistake);
void kube_slice_annotations(const struct field *annotations, struct slice *slice, struct object_error *mistake);
json_t *annotations_encode(const struct change *object); /* the inverse of both. owned: json_decref() */
