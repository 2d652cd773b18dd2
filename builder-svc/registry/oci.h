/* Adds one file to an image, following the OCI image specification. No time is recorded, so equal
 * inputs give equal digests. Docker's media types are kept where the base image has them. */
#ifndef BUILDER_SVC_REGISTRY_OCI_H
#define BUILDER_SVC_REGISTRY_OCI_H

#include <stddef.h>

struct arena;
struct json;

struct blob {
	const char *bytes;
	size_t n;
	const char *digest;
};

struct layer {
	struct blob packed;  /* the tar archive, compressed with gzip */
	const char *diff_id; /* the digest of the uncompressed archive */
};

struct blob blob_of(struct arena *a, const char *bytes, size_t n);

/* Reports whether the text is "sha256:" and 64 hex digits. Accepts NULL. */
bool digest_is_valid(const char *text);

/* Packs one file into a layer. The path must be absolute and shorter than 100 characters. */
struct layer oci_layer(struct arena *a, const char *path, const char *content);

/* Returns the media type of a manifest or an index. */
const char *oci_media_type(const struct json *document);

/* These return the base image's configuration and manifest with the layer added. `labels` is a JSON
 * object. */
struct blob oci_config(struct arena *a, const struct json *base, const struct layer *layer,
	const struct json *labels);
struct blob oci_manifest(struct arena *a, const struct json *base, const struct blob *config,
	const struct layer *layer);

struct json *oci_descriptor(struct arena *a, const char *media_type, const struct blob *b);

/* Reports whether an entry of an index is a Linux image, as opposed to an attestation. */
bool oci_entry_is_image(const struct json *entry);

/* Builds an index from descriptors that each have a platform. */
struct blob oci_index(struct arena *a, const struct json *base, const struct json *entries);

#endif
