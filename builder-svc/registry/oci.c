#include "builder-svc/registry/oci.h"

#include <stdio.h>
#include <string.h>

#include "lib/base/arena.h"
#include "lib/base/gzip.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

#define DIGEST_PREFIX "sha256:"
#define OCI_TYPE "application/vnd.oci.image."

enum {
	TAR_BLOCK = 512,
	DIGEST_DIGITS = 2 * SHA256_BYTES,
};

/* POSIX ustar. Numbers are octal text. */
struct tar_header {
	char name[100];
	char mode[8];
	char uid[8];
	char gid[8];
	char size[12];
	char mtime[12];
	char checksum[8];
	char type;
	char link[100];
	char magic[6];
	char version[2];
};

struct blob blob_of(struct arena *a, const char *bytes, size_t n)
{
	return (struct blob){ bytes, n,
		arena_printf(a, DIGEST_PREFIX "%s", sha256_hex(a, bytes, n)) };
}

static struct blob blob_of_json(struct arena *a, const struct json *document)
{
	const char *text = json_canonical(a, document);

	return blob_of(a, text, strlen(text));
}

bool digest_is_valid(const char *text)
{
	const size_t n = strlen(DIGEST_PREFIX);

	return text && str_starts(text, DIGEST_PREFIX) && strlen(text + n) == DIGEST_DIGITS &&
	       strspn(text + n, "0123456789abcdef") == DIGEST_DIGITS;
}

static void tar_header_write(char *block, const char *name, size_t size)
{
	struct tar_header h = { .mode = "0000644",
		.uid = "0000000",
		.gid = "0000000",
		.mtime = "00000000000",
		.type = '0',
		.magic = "ustar",
		.version = { '0', '0' } };
	unsigned int sum = 0;

	(void)snprintf(h.name, sizeof(h.name), "%s", name);
	(void)snprintf(h.size, sizeof(h.size), "%011o", (unsigned int)size);
	/* The checksum is the sum of all header bytes, with its own field counted as spaces. */
	memset(h.checksum, ' ', sizeof(h.checksum));
	for (size_t i = 0; i < sizeof(h); i++)
		sum += ((const unsigned char *)&h)[i];
	(void)snprintf(h.checksum, sizeof(h.checksum), "%06o", sum & 0777777);
	memcpy(block, &h, sizeof(h));
}

struct layer oci_layer(struct arena *a, const char *path, const char *content)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();
	const size_t size = strlen(content);
	/* The header, the content, and two empty blocks. */
	const size_t n = (1 + (size + TAR_BLOCK - 1) / TAR_BLOCK + 2) * TAR_BLOCK;
	char *tar = arena_alloc(scratch, n);
	const char *packed;
	size_t n_packed;

	/* Names in the archive have no leading slash. */
	tar_header_write(tar, path + 1, size);
	memcpy(tar + TAR_BLOCK, content, size + 1);
	packed = gzip_pack(a, tar, n, &n_packed);
	return (struct layer){ blob_of(a, packed, n_packed), blob_of(a, tar, n).digest };
}

const char *oci_media_type(const struct json *document)
{
	const char *type = json_get_str(document, "mediaType");

	/* The type is sent as Content-Type, where a line break would inject a header. */
	if (type && !strpbrk(type, "\r\n"))
		return type;
	return json_get(document, "manifests") ? OCI_TYPE "index.v1+json"
					       : OCI_TYPE "manifest.v1+json";
}

/* Replaces a list of the object by a copy with one more element. */
static void list_extend(struct arena *a, struct json *object, const char *key, struct json *element)
{
	struct json *list = json_array(a);

	json_foreach (old, json_get(object, key))
		json_add(list, json_dup(a, old));
	json_add(list, element);
	json_set(a, object, key, list);
}

struct blob oci_config(struct arena *a, const struct json *base, const struct layer *layer,
	const struct json *labels)
{
	struct json *config = json_prune(json_dup(a, base));
	struct json *image_labels = json_sub(a, json_sub(a, config, "config"), "Labels");

	list_extend(a, json_sub(a, config, "rootfs"), "diff_ids", json_string(a, layer->diff_id));
	/* A history must have an entry for each layer. */
	if (json_len(json_get(config, "history")) > 0)
		list_extend(a, config, "history", json_format(a, "{'created_by':'builder-svc'}"));
	json_foreach (label, labels)
		json_set_str(a, image_labels, json_key(label), json_str(label));
	return blob_of_json(a, config);
}

struct json *oci_descriptor(struct arena *a, const char *media_type, const struct blob *b)
{
	return json_format(
		a, "{'mediaType':%s,'size':%l,'digest':%s}", media_type, (int64_t)b->n, b->digest);
}

struct blob oci_manifest(struct arena *a, const struct json *base, const struct blob *config,
	const struct layer *layer)
{
	const char *type = oci_media_type(base);
	struct json *manifest = json_format(a,
		"{'schemaVersion':2,'mediaType':%s,'config':%j,'layers':%j}", type,
		oci_descriptor(a, json_get_str(json_get(base, "config"), "mediaType"), config),
		json_get(base, "layers"));

	list_extend(a, manifest, "layers",
		oci_descriptor(a,
			str_starts(type, OCI_TYPE)
				? OCI_TYPE "layer.v1.tar+gzip"
				: "application/vnd.docker.image.rootfs.diff.tar.gzip",
			&layer->packed));
	return blob_of_json(a, manifest);
}

bool oci_entry_is_image(const struct json *entry)
{
	return str_eq(json_get_str(json_get(entry, "platform"), "os"), "linux");
}

struct blob oci_index(struct arena *a, const struct json *base, const struct json *entries)
{
	return blob_of_json(a, json_format(a, "{'schemaVersion':2,'mediaType':%s,'manifests':%j}",
				       oci_media_type(base), entries));
}
