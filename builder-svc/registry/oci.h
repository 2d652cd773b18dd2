/* An image with one more file, by the OCI image specification. No time is recorded, so equal inputs
 * give equal digests. Docker's media types are kept where the base image has them.
 */
#ifndef BUILDER_SVC_REGISTRY_OCI_H
#define BUILDER_SVC_REGISTRY_OCI_H

#include <stdbool.h>
#include <stddef.h>

struct arena;
struct json;

struct blob {
	const char *bytes;
	size_t n;
	const char *digest;
};

struct layer {
	struct blob packed;
	const char *diff_id; /* the digest of the tar archive */
};

struct blob blob_of(struct arena *a, const char *bytes, size_t n);

/* "sha256:" and 64 digits. Accepts NULL. */
bool digest_is_valid(const char *text);

/* path: absolute, of less than 100 characters. */
struct layer oci_layer(struct arena *a, const char *path, const char *content);

/* Of a manifest or an index. */
const char *oci_media_type(const struct json *document);

/* The base image's configuration and manifest, with the layer added. labels: an object. */
struct blob oci_config(struct arena *a, const struct json *base, const struct layer *layer,
	const struct json *labels);
struct blob oci_manifest(struct arena *a, const struct json *base, const struct blob *config,
	const struct layer *layer);

struct json *oci_descriptor(struct arena *a, const char *media_type, const struct blob *b);

/* An entry of an index is an image, and not an attestation about one. */
bool oci_entry_is_image(const struct json *entry);

/* entries: descriptors with a platform. */
struct blob oci_index(struct arena *a, const struct json *base, const struct json *entries);

#endif
