/* Decodes protobuf with protobuf-c and converts it by its descriptors, so kube.proto alone says which fields
 * there are, and the same decoders work for both formats. */
#include "decode/stream/protobuf_message.h"

#include "base/arena.h"
#include "base/mem.h"
#include "decode/kube.pb-c.h"

#include <errno.h>
#include <jansson.h>
#include <stdio.h>
#include <string.h>
#include <time.h>

#define UNPACKED_MAX (8 * (size_t)KUBE_OBJECT_BYTES_MAX)

/* Memory for one unpacked message. Limited, because two bytes of a message can need a hundred. */
struct room {
	struct arena *arena;
	size_t left;
};

static void *room_alloc(void *data, size_t size)
{
	struct room *room = data;

	if (size > room->left)
		return NULL;
	room->left -= size;
	return arena_alloc(room->arena, size);
}

static void room_free(void *data, void *p)
{
	/* The arena frees it. */
}

/* NULL: malformed, or too large. Freed with the arena. */
static void *unpack(const ProtobufCMessageDescriptor *type, struct kube_bytes message, struct arena *arena)
{
	struct room room = { arena, UNPACKED_MAX };
	ProtobufCAllocator allocator = { room_alloc, room_free, &room };

	return protobuf_c_message_unpack(type, &allocator, message.n, message.v);
}

/* Text that is not UTF-8 becomes U+FFFD. The API server's JSON has one for each such byte. */
static json_t *text_tree(const char *bytes, size_t n)
{
	json_t *text = json_stringn(n ? bytes : "", n);

	return text ? text : json_string("\xef\xbf\xbd");
}

static json_t *time_tree(const Kube__Time *message)
{
	time_t seconds = (time_t)message->seconds;
	char text[64];
	struct tm tm;

	if (!message->has_seconds) /* Go's zero time */
		return json_null();
	if (!gmtime_r(&seconds, &tm) || !strftime(text, sizeof(text), "%Y-%m-%dT%H:%M:%SZ", &tm))
		return json_string("out of range");
	return json_string(text);
}

static json_t *message_tree(const ProtobufCMessage *message, size_t *left);

static json_t *value_tree(const ProtobufCFieldDescriptor *field, const void *at, size_t *left)
{
	const ProtobufCBinaryData *bytes = at;

	if (!*left)
		return NULL;
	--*left;
	if (field->type == PROTOBUF_C_TYPE_MESSAGE)
		return message_tree(*(const ProtobufCMessage *const *)at, left);
	if (field->type == PROTOBUF_C_TYPE_BOOL)
		return json_boolean(*(const protobuf_c_boolean *)at);
	if (field->type == PROTOBUF_C_TYPE_INT32)
		return json_integer(*(const int32_t *)at);
	return text_tree((const char *)bytes->data, bytes->len);
}

/* Leaves out keys that jansson cannot have (with NUL, or not UTF-8): we do not read any of those. */
static json_t *map_tree(Kube__Entry *const *entries, size_t n, size_t *left)
{
	json_t *map = json_object();

	for (size_t i = 0; i < n && *left; i++, --*left) {
		const ProtobufCBinaryData *name = &entries[i]->key, *value = &entries[i]->value;
		CLEANUP(free_p) char *key = NULL;

		if (!name->len || memchr(name->data, 0, name->len))
			continue;
		key = memcpy(xzalloc(name->len + 1), name->data, name->len);
		(void)json_object_set_new(map, key, text_tree((const char *)value->data, value->len));
	}
	return map;
}

static json_t *list_tree(const ProtobufCFieldDescriptor *field, const char *items, size_t n, size_t *left)
{
	size_t size = field->type == PROTOBUF_C_TYPE_MESSAGE ? sizeof(void *) : sizeof(ProtobufCBinaryData);
	json_t *list = json_array();

	for (size_t i = 0; i < n && *left; i++)
		(void)json_array_append_new(list, value_tree(field, items + i * size, left));
	return list;
}

/* NULL if the field is absent. */
static json_t *field_tree(const ProtobufCMessage *message, const ProtobufCFieldDescriptor *field, size_t *left)
{
	const char *at = (const char *)message + field->offset;
	const void *quantifier = (const char *)message + field->quantifier_offset;
	size_t n;

	if (field->label != PROTOBUF_C_LABEL_REPEATED) {
		bool there = field->type == PROTOBUF_C_TYPE_MESSAGE ? *(void *const *)(const void *)at != NULL :
								      *(const protobuf_c_boolean *)quantifier;

		return there ? value_tree(field, at, left) : NULL;
	}
	n = *(const size_t *)quantifier;
	if (n == 0)
		return NULL;
	if (field->descriptor == &kube__entry__descriptor)
		return map_tree(*(Kube__Entry *const *const *)(const void *)at, n, left);
	return list_tree(field, *(const char *const *)(const void *)at, n, left);
}

/* left: how many more values are allowed. If it becomes 0, the tree is not complete. */
static json_t *message_tree(const ProtobufCMessage *message, size_t *left)
{
	const ProtobufCMessageDescriptor *type = message->descriptor;
	json_t *tree;

	if (type == &kube__time__descriptor)
		return time_tree((const Kube__Time *)message);
	tree = json_object();
	for (unsigned i = 0; i < type->n_fields; i++) {
		json_t *value = field_tree(message, &type->fields[i], left);

		if (value)
			(void)json_object_set_new_nocheck(tree, type->fields[i].name, value);
	}
	return tree;
}

static const ProtobufCMessageDescriptor *type_find(const char *name)
{
	static const ProtobufCMessageDescriptor *const types[] = {
		&kube__service__descriptor, &kube__endpoint_slice__descriptor, &kube__node__descriptor,
		&kube__status__descriptor,  &kube__type_meta__descriptor,      &kube__list_meta__descriptor,
	};

	for (size_t i = 0; i < ARRAY_SIZE(types); i++)
		if (strcmp(types[i]->short_name, name) == 0)
			return types[i];
	return &kube__object__descriptor;
}

int kube_message_tree(const char *name, struct kube_bytes message, struct json_t **ret_tree, struct err *err)
{
	struct arena *arena = arena_new();
	const ProtobufCMessage *unpacked = unpack(type_find(name), message, arena);
	size_t left = KUBE_OBJECT_VALUES_MAX;

	*ret_tree = NULL;
	if (unpacked)
		*ret_tree = message_tree(unpacked, &left);
	arena_free(arena);
	if (!unpacked)
		return err_set(err, -EINVAL, "the answer has a %s that is damaged or too large", name);
	if (left)
		return 0;
	json_decref(TAKE(*ret_tree));
	return err_set(err, -E2BIG, "the answer has a %s of more than %u values", name, KUBE_OBJECT_VALUES_MAX);
}

/* The object of an event is a complete body. */
static int event_object(const Kube__WatchEvent *event, struct arena *arena, json_t **ret_tree, struct err *err)
{
	struct kube_bytes body = { 0 };
	size_t magic = sizeof(KUBE_MAGIC), left = KUBE_OBJECT_VALUES_MAX;
	const Kube__Unknown *unknown = NULL;
	json_t *type;
	int r;

	if (event->object)
		body = (struct kube_bytes){ event->object->raw.data, event->object->raw.len };
	if (body.n >= magic && memcmp(body.v, KUBE_MAGIC, magic) == 0)
		unknown = unpack(&kube__unknown__descriptor, (struct kube_bytes){ body.v + magic, body.n - magic }, arena);
	if (!unknown || !unknown->typemeta || !unknown->typemeta->has_kind)
		return err_set(err, -EINVAL, "the answer has an event without an object");
	type = message_tree(&unknown->typemeta->base, &left);
	body = (struct kube_bytes){ unknown->raw.data, unknown->raw.len };
	r = kube_message_tree(json_string_value(json_object_get(type, "kind")), body, ret_tree, err);
	if (r == 0)
		(void)json_object_update(*ret_tree, type);
	json_decref(type);
	return r;
}

int kube_message_event(struct kube_bytes message, struct json_t **ret_tree, struct err *err)
{
	struct arena *arena = arena_new();
	const Kube__WatchEvent *event = unpack(&kube__watch_event__descriptor, message, arena);
	json_t *object = NULL;
	int r = event ? event_object(event, arena, &object, err) : err_set(err, -EINVAL, "the answer has a damaged event");

	if (event && r == 0) {
		*ret_tree = json_object();
		(void)json_object_set_new_nocheck(*ret_tree, "type", text_tree((const char *)event->type.data, event->type.len));
		(void)json_object_set_new_nocheck(*ret_tree, "object", object);
	}
	arena_free(arena);
	return r;
}
