#include "lib/msg/msg.h"

#include <stdlib.h>

#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "proto/bus.pb-c.h"

enum {
	MAX_LABEL = 63,	     /* RFC 1123 label: namespaces */
	MAX_SUBDOMAIN = 253, /* RFC 1123 subdomain: names */
	MAX_HINT = 128,	     /* uid, resourceVersion, traceparent */
};

/* ---- names ---- */

static bool is_alnum(char c)
{
	return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9');
}

/* Labels of lower-case letters, digits and inner dashes, separated by dots where `dots` allows
 * them. */
static bool is_dns_name(const char *text, size_t max, bool dots)
{
	size_t n = strlen(text);
	char before = '.';

	if (n == 0 || n > max)
		return false;
	for (size_t i = 0; i < n; i++) {
		char c = text[i];

		if (c == '.' && (!dots || !is_alnum(before)))
			return false;
		if (c == '-' && before == '.')
			return false;
		if (!is_alnum(c) && c != '-' && c != '.')
			return false;
		before = c;
	}
	return is_alnum(before);
}

static bool is_printable(const char *text, size_t max)
{
	size_t n = strlen(text);

	for (size_t i = 0; i < n; i++)
		if (text[i] < ' ' || text[i] > '~')
			return false;
	return n <= max;
}

/* ---- fields ---- */

static const ProtobufCMessageDescriptor *const descriptors[] = {
	[MSG_RESOURCE_CHANGED] = &apim__v1__resource_changed__descriptor,
	[MSG_BUILD_REQUESTED] = &apim__v1__build_requested__descriptor,
	[MSG_IMAGE_READY] = &apim__v1__image_ready__descriptor,
	[MSG_BUILD_FAILED] = &apim__v1__build_failed__descriptor,
};

/* The members of a generated struct, whichever message it is. NULL: it has no such field. */
struct wire {
	Apim__V1__ObjectRef **object;
	char **uid;
	int64_t *generation;
	char **resource_version;
	char **cause;
	char **traceparent;
	uint64_t *system_mark;
	char **image;
	protobuf_c_boolean *key_check;
};

static void *field_find(ProtobufCMessage *m, const char *name)
{
	const ProtobufCFieldDescriptor *f =
		protobuf_c_message_descriptor_get_field_by_name(m->descriptor, name);

	return f ? (char *)m + f->offset : NULL;
}

/* Of a field that all messages have. */
static void *field_get(ProtobufCMessage *m, const char *name)
{
	void *field = field_find(m, name);

	if (!field)
		abort();
	return field;
}

static struct wire wire_of(ProtobufCMessage *m)
{
	return (struct wire){
		.object = field_get(m, "object"),
		.uid = field_get(m, "uid"),
		.generation = field_get(m, "generation"),
		.resource_version = field_get(m, "resource_version"),
		.cause = field_get(m, "cause"),
		.traceparent = field_get(m, "traceparent"),
		.system_mark = field_get(m, "system_mark"),
		.image = field_find(m, "image"),
		.key_check = field_find(m, "key_check"),
	};
}

/* ---- encoding ---- */

/* protobuf-c's generated structs are not const-correct; packing does not write to the strings. */
static char *text_or_empty(struct arena *a, const char *text)
{
	return arena_dup(a, text ? text : "");
}

static char *text_cut(struct arena *a, const char *text, int max)
{
	return arena_printf(a, "%.*s", max, text ? text : "");
}

static Apim__V1__ObjectRef *encode_ref(struct arena *a, struct ref ref)
{
	Apim__V1__ObjectRef *r = arena_alloc(a, sizeof(*r));

	apim__v1__object_ref__init(r);
	r->kind = text_or_empty(a, kind_info(ref.kind)->kind);
	r->namespace_ = text_or_empty(a, ref.ns);
	r->name = text_or_empty(a, ref.name);
	return r;
}

static void encode_moved(struct arena *a, const struct vec *moved, Apim__V1__ResourceChanged *m)
{
	size_t bytes = 0;

	m->moved = arena_alloc(a, MSG_MAX_MOVED * sizeof(*m->moved));
	vec_foreach (const struct ref *, r, moved) {
		Apim__V1__ObjectRef *encoded = encode_ref(a, *r);

		bytes += apim__v1__object_ref__get_packed_size(encoded);
		if (m->n_moved == MSG_MAX_MOVED || bytes > MSG_MAX_BYTES / 2)
			return;
		m->moved[m->n_moved++] = encoded;
	}
}

void msg_encode(struct arena *a, const struct msg *m, const void **ret_bytes, size_t *ret_n)
{
	ProtobufCMessage *out = arena_alloc(a, descriptors[m->type]->sizeof_message);
	unsigned char *bytes;
	struct wire w;

	protobuf_c_message_init(descriptors[m->type], out);
	w = wire_of(out);
	*w.object = encode_ref(a, m->ref);
	*w.uid = text_or_empty(a, m->uid);
	*w.generation = m->generation;
	*w.resource_version = text_or_empty(a, m->resource_version);
	*w.cause = text_cut(a, m->cause, MSG_MAX_CAUSE);
	*w.traceparent = text_or_empty(a, m->traceparent);
	*w.system_mark = m->system_mark;
	if (w.image)
		*w.image = text_cut(a, m->image, MSG_MAX_IMAGE);
	if (w.key_check)
		*w.key_check = m->is_key_check;
	if (m->type == MSG_RESOURCE_CHANGED)
		encode_moved(a, &m->moved, (Apim__V1__ResourceChanged *)out);
	bytes = arena_alloc(a, protobuf_c_message_get_packed_size(out));
	*ret_n = protobuf_c_message_pack(out, bytes);
	*ret_bytes = bytes;
}

/* ---- decoding ---- */

static void *arena_take(void *arena, size_t n)
{
	return arena_alloc(arena, n);
}

static void arena_keep(void *arena, void *p)
{
	(void)arena;
	(void)p;
}

/* What moved may be all objects of a kind in a namespace. */
static bool decode_ref(const Apim__V1__ObjectRef *r, const char *what, bool all_names,
	struct ref *ret, struct err *err)
{
	if (!r)
		return err_set(err, ERR_INVALID, "%s: is missing", what);
	ret->kind = kind_by_name(r->kind);
	if (ret->kind == KIND_NONE)
		return err_set(err, ERR_INVALID, "%s.kind: unknown kind", what);
	if (!is_dns_name(r->namespace_, MAX_LABEL, false))
		return err_set(err, ERR_INVALID, "%s.namespace: is not an RFC 1123 label", what);
	if (!is_dns_name(r->name, MAX_SUBDOMAIN, true) &&
		!(all_names && str_eq(r->name, ALL_NAMES)))
		return err_set(err, ERR_INVALID, "%s.name: is not an RFC 1123 subdomain", what);
	ret->ns = r->namespace_;
	ret->name = r->name;
	return true;
}

static bool decode_moved(
	struct arena *a, const Apim__V1__ResourceChanged *m, struct vec *ret, struct err *err)
{
	if (m->n_moved > MSG_MAX_MOVED)
		return err_set(err, ERR_INVALID, "moved: has %zu entries, at most %d are expected",
			m->n_moved, MSG_MAX_MOVED);
	for (size_t i = 0; i < m->n_moved; i++) {
		struct ref *r = arena_alloc(a, sizeof(*r));

		if (!decode_ref(m->moved[i], "moved", true, r, err))
			return false;
		vec_add(a, ret, r);
	}
	return true;
}

static bool check_hints(const struct msg *m, struct err *err)
{
	const struct {
		const char *name;
		const char *text;
		size_t max;
	} hints[] = {
		{ "uid", m->uid, MAX_HINT },
		{ "resource_version", m->resource_version, MAX_HINT },
		{ "traceparent", m->traceparent, MAX_HINT },
		{ "cause", m->cause, MSG_MAX_CAUSE },
		{ "image", m->image, MSG_MAX_IMAGE },
	};

	for (size_t i = 0; i < ARRAY_LEN(hints); i++)
		if (!is_printable(hints[i].text, hints[i].max))
			return err_set(err, ERR_INVALID,
				"%s: is not printable text of at most %zu characters",
				hints[i].name, hints[i].max);
	if (m->generation < 0)
		return err_set(err, ERR_INVALID, "generation: is negative");
	return true;
}

bool msg_decode(struct arena *a, enum msg_type type, const void *bytes, size_t n, struct msg *ret,
	struct err *err)
{
	ProtobufCAllocator into_arena = { arena_take, arena_keep, a };
	ProtobufCMessage *in;
	struct wire w;
	struct msg m;

	if (n > MSG_MAX_BYTES)
		return err_set(err, ERR_INVALID, "message: has %zu bytes, at most %d are expected",
			n, MSG_MAX_BYTES);
	in = protobuf_c_message_unpack(
		descriptors[type], &into_arena, n, n ? bytes : (const void *)"");
	if (!in)
		return err_set(err, ERR_INVALID, "message: is not a protobuf message %s",
			descriptors[type]->name);
	w = wire_of(in);
	m = (struct msg){
		.type = type,
		.uid = *w.uid,
		.generation = *w.generation,
		.resource_version = *w.resource_version,
		.cause = *w.cause,
		.traceparent = *w.traceparent,
		.system_mark = *w.system_mark,
		.image = w.image ? *w.image : "",
		.is_key_check = w.key_check && *w.key_check,
	};
	if (!decode_ref(*w.object, "object", false, &m.ref, err) || !check_hints(&m, err))
		return false;
	if (type == MSG_RESOURCE_CHANGED &&
		!decode_moved(a, (const Apim__V1__ResourceChanged *)in, &m.moved, err))
		return false;
	*ret = m;
	return true;
}
