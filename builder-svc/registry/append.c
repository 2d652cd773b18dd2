#include "builder-svc/registry/append.h"

#include <string.h>

#include "builder-svc/registry/oci.h"
#include "builder-svc/registry/session.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/fiber.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

enum {
	MAX_LAYER = 64 * 1024 * 1024,
	MAX_COPIES = 2, /* layers in memory at a time */
	MAX_REDIRECTS = 3,
	MAX_PLATFORMS = 8,
	WRITE_MS = 15 * 1000,
	MIN_BYTES_PER_MS = 200, /* the slowest transfer that does not time out */
};

/* The state of one push. `from` is the session with the base image's registry, and `to` the session
 * with the target registry. */
struct push {
	struct arena *arena;
	const struct append *order;
	struct session *from;
	struct session *to;
	struct layer layer;
};

static int transfer_ms(size_t n)
{
	return WRITE_MS + (int)(n / MIN_BYTES_PER_MS);
}

/* Sets an error that quotes the registry's message, which may name an immutable tag or a quota. */
static bool fail_with_response(
	const struct session *s, const struct http_response *r, const char *what, struct err *err)
{
	struct err ignored;
	const struct json *first = json_first(
		json_get(json_parse(s->arena, r->body.ptr, r->body.len, &ignored), "errors"));
	const char *code = json_get_str(first, "code");
	const char *message = json_get_str(first, "message");

	if (r->status == 401)
		return session_denied(s, err);
	return err_set(err, r->status >= 500 ? ERR_UNAVAILABLE : ERR_INVALID,
		"registry %s answered HTTP %ld for %s of %s%s%.40s%s%.200s%s", s->image->host,
		r->status, what, s->image->repository, code ? ": " : "", code ? code : "",
		message ? ": " : "", message ? message : "",
		str_eq(code, "NAME_UNKNOWN") && strcmp(what, "the pull") != 0
			? "; create the repository, and set singleRepository in ConfigMap docker-registry-config"
			: "");
}

/* ---- reading the base ---- */

/* Fetches a manifest or blob by tag or digest, and verifies the digest. If size is 0, the size
 * limit for manifests applies. */
static bool content_get(struct session *s, struct arena *a, const char *kind, const char *reference,
	size_t size, struct blob *ret, struct err *err)
{
	struct http_request q = { .url = session_url(s, arena_printf(a, "%s/%s", kind, reference)),
		.timeout_ms = transfer_ms(size),
		.expected_bytes = size };
	struct http_response r;

	for (int redirects = 0;; redirects++) {
		if (!session_send(s, a, q, ACCEPT_MANIFESTS, &r, err))
			return false;
		q.url = session_location(s, &r);
		if (r.status / 100 != 3 || !q.url || redirects == MAX_REDIRECTS)
			break;
	}
	if (r.status != 200)
		return fail_with_response(s, &r, "the pull", err);
	*ret = blob_of(a, r.body.ptr, r.body.len);
	/* Content that was fetched by tag has no digest to verify. */
	if (digest_is_valid(reference) && !str_eq(ret->digest, reference))
		return err_set(err, ERR_INVALID, "registry %s sent other content than %s",
			s->image->host, reference);
	return true;
}

static bool fail_base_pull(const struct push *p, struct err *err)
{
	const struct image *base = &p->order->base;

	err->code = ERR_INVALID;
	return err_wrap(
		err, "cannot pull the runtime image %s/%s", base->registry, base->repository);
}

/* Fetches a JSON document of the base image, or returns NULL. `kind` is "manifests" or "blobs". */
static const struct json *document_get(
	struct push *p, const char *kind, const char *reference, struct err *err)
{
	const struct json *document = NULL;
	struct blob b = { 0 };

	if (content_get(p->from, p->arena, kind, reference, 0, &b, err))
		document = json_parse(p->arena, b.bytes, b.n, err);
	return document;
}

static const char *descriptor_digest(const struct json *descriptor, struct err *err)
{
	const char *digest = json_get_str(descriptor, "digest");

	if (digest_is_valid(digest))
		return digest;
	err_set(err, ERR_INVALID, "its manifest lacks a SHA-256 digest");
	return NULL;
}

static const struct json *descriptor_fetch(
	struct push *p, const char *kind, const struct json *descriptor, struct err *err)
{
	const char *digest = descriptor_digest(descriptor, err);

	return digest ? document_get(p, kind, digest, err) : NULL;
}

/* ---- writing ---- */

/* Starts an upload. Sets *ret_location to the URL for the blob, or to NULL if the repository
 * already has it. */
static bool upload_start(
	struct push *p, const char *query, const char **ret_location, struct err *err)
{
	const struct http_request q = {
		.url = session_url(p->to, arena_printf(p->arena, "blobs/uploads/%s", query)),
		.body = "",
		.timeout_ms = WRITE_MS,
	};
	struct http_response r;

	if (!session_send(p->to, p->arena, q, NULL, &r, err))
		return false;
	/* Status 202 opens an upload, and 201 means that the registry has mounted the blob. */
	*ret_location = r.status == 202 ? session_location(p->to, &r) : NULL;
	if (r.status == 201 || *ret_location)
		return true;
	return fail_with_response(p->to, &r, "the push", err);
}

static bool content_put(
	struct push *p, const char *url, const char *type, const struct blob *b, struct err *err)
{
	const struct http_request q = { .url = url,
		.method = "PUT",
		.body = b->bytes,
		.body_n = b->n,
		.timeout_ms = transfer_ms(b->n) };
	struct http_response r;

	if (!session_send(
		    p->to, p->arena, q, arena_printf(p->arena, "Content-Type: %s", type), &r, err))
		return false;
	return r.status / 100 == 2 || fail_with_response(p->to, &r, "the push", err);
}

static bool upload_finish(
	struct push *p, const char *location, const struct blob *b, struct err *err)
{
	return content_put(p,
		arena_printf(p->arena, "%s%cdigest=%s", location, strchr(location, '?') ? '&' : '?',
			b->digest),
		"application/octet-stream", b, err);
}

static bool blob_upload(struct push *p, const struct blob *b, struct err *err)
{
	const char *location = NULL;

	return upload_start(p, "", &location, err) &&
	       (!location || upload_finish(p, location, b, err));
}

static size_t copies; /* the layer copies in progress, in all fibers */

static bool copy_has_room(void)
{
	return copies < MAX_COPIES;
}

/* Downloads a layer of the base image and uploads it to `location`. The whole layer is held in
 * memory, so this waits while MAX_COPIES other copies are in progress. */
static bool layer_copy(
	struct push *p, const char *digest, size_t size, const char *location, struct err *err)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();
	struct blob b = { 0 };
	bool ok;

	while (!copy_has_room())
		fiber_wait();
	copies++;
	if (content_get(p->from, scratch, "blobs", digest, size, &b, err))
		ok = upload_finish(p, location, &b, err);
	else
		ok = fail_base_pull(p, err);
	copies--;
	return ok;
}

/* Ensures that the target repository has a layer of the base, by a cross-repository mount or else
 * by copying. */
static bool layer_provide(struct push *p, const struct json *descriptor, struct err *err)
{
	const struct image *base = &p->order->base;
	const char *digest = descriptor_digest(descriptor, err);
	const int64_t size = json_get_int(descriptor, "size", 0);
	const char *location = NULL;
	struct http_response r;

	if (!digest)
		return fail_base_pull(p, err);
	if (!session_send(p->to, p->arena,
		    (struct http_request){ .head = true,
			    .url = session_url(p->to, arena_printf(p->arena, "blobs/%s", digest)) },
		    NULL, &r, err))
		return false;
	/* The target already has the layer if it confirms that or redirects to its storage. */
	if (r.status == 200 || r.status / 100 == 3)
		return true;
	/* Within one registry, try a mount first. A registry that cannot mount either starts an
	 * upload itself, or refuses, in which case we start one. */
	const bool mount_was_accepted =
		str_eq(base->host, p->order->image.host) &&
		upload_start(p,
			arena_printf(p->arena, "?mount=%s&from=%s", digest, base->repository),
			&location, err);

	if (!mount_was_accepted && !upload_start(p, "", &location, err))
		return false;
	if (!location) /* the layer is mounted, so there is nothing to upload */
		return true;
	if (size <= 0 || size > MAX_LAYER)
		return err_set(err, ERR_INVALID,
			"a layer of the runtime image has %lld bytes, and at most %d are copied; push that image to registry %s",
			(long long)size, MAX_LAYER, p->order->image.host);
	return layer_copy(p, digest, (size_t)size, location, err);
}

/* Uploads a manifest under a tag, or only under its digest if reference is NULL. */
static bool manifest_put(struct push *p, const char *reference, const struct json *base,
	const struct blob *b, struct err *err)
{
	return content_put(p,
		session_url(p->to,
			arena_printf(p->arena, "manifests/%s", reference ? reference : b->digest)),
		oci_media_type(base), b, err);
}

/* Pushes the image for one platform: the base's layers, a new configuration, and a manifest that
 * adds our layer. Sets *ret to that manifest. */
static bool image_push(
	struct push *p, const struct json *base, const char *tag, struct blob *ret, struct err *err)
{
	const struct json *base_config =
		descriptor_fetch(p, "blobs", json_get(base, "config"), err);
	struct blob config;

	if (!base_config)
		return fail_base_pull(p, err);
	json_foreach (descriptor, json_get(base, "layers"))
		if (!layer_provide(p, descriptor, err))
			return false;
	config = oci_config(p->arena, base_config, &p->layer, p->order->labels);
	*ret = oci_manifest(p->arena, base, &config, &p->layer);
	return blob_upload(p, &config, err) && manifest_put(p, tag, base, ret, err);
}

/* Pushes an image for each Linux platform of a multi-platform base, and then their index. Sets *ret
 * to that index. */
static bool index_push(struct push *p, const struct json *base, struct blob *ret, struct err *err)
{
	struct json *entries = json_array(p->arena);

	json_foreach (entry, json_get(base, "manifests")) {
		const struct json *manifest;
		struct blob pushed = { 0 };
		struct json *descriptor;

		if (!oci_entry_is_image(entry) || json_len(entries) == MAX_PLATFORMS)
			continue;
		manifest = descriptor_fetch(p, "manifests", entry, err);
		if (!manifest)
			return fail_base_pull(p, err);
		if (!image_push(p, manifest, NULL, &pushed, err))
			return false;
		descriptor = oci_descriptor(p->arena, oci_media_type(manifest), &pushed);
		json_set(p->arena, descriptor, "platform",
			json_dup(p->arena, json_get(entry, "platform")));
		json_add(entries, descriptor);
	}
	if (json_len(entries) == 0) {
		err_set(err, ERR_INVALID, "its index has no image for Linux");
		return fail_base_pull(p, err);
	}
	*ret = oci_index(p->arena, base, entries);
	return manifest_put(p, p->order->image.tag, base, ret, err);
}

/* Fetches the base image's manifest. If the base is in another registry than the target, TLS is
 * tried first even with plain_http, as Kaniko does. */
static const struct json *base_get(struct push *p, struct err *err)
{
	const struct append *o = p->order;
	const bool is_same_host = str_eq(o->base.host, o->image.host);
	const struct json *base;

	p->from = session_new(p->arena, &o->base, o->plain_http && is_same_host, o->base_login);
	base = document_get(p, "manifests", o->base.tag, err);
	/* Retry without TLS only if that is allowed and the registry was unavailable over TLS. */
	if (base || !o->plain_http || is_same_host || err->code != ERR_UNAVAILABLE)
		return base;
	p->from = session_new(p->arena, &o->base, true, o->base_login);
	return document_get(p, "manifests", o->base.tag, err);
}

static bool push_run(struct push *p, struct blob *ret, struct err *err)
{
	const struct json *base;

	if (!blob_upload(p, &p->layer.packed, err))
		return false;
	base = base_get(p, err);
	if (!base)
		return fail_base_pull(p, err);
	return json_get(base, "manifests") ? index_push(p, base, ret, err)
					   : image_push(p, base, p->order->image.tag, ret, err);
}

bool registry_append(
	struct arena *a, const struct append *order, struct registry_answer *ret, struct err *err)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();
	struct push p = { .arena = scratch,
		.order = order,
		.to = session_new(scratch, &order->image, order->plain_http, order->login),
		.layer = oci_layer(scratch, order->path, order->content) };
	struct blob pushed = { 0 };
	const bool ok = push_run(&p, &pushed, err);

	*ret = (struct registry_answer){ .present = ok,
		.digest = ok ? arena_dup(a, pushed.digest) : NULL,
		.is_untrusted = p.to->is_untrusted,
		.retry_after_s = p.to->retry_after_s };
	return ok;
}
