/* Loads a contract, the gateway's compiled configuration, from JSON. A gateway may hold several
 * versions of it at once, so their largest parts, such as schemas, are kept in a reference-counted
 * struct contract_shared. */
#include "gateway/core/contract/load.h"

#include <string.h>

#include "gateway/core/contract/format.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/file.h"
#include "lib/base/hash.h"
#include "lib/json/json.h"

struct json *contract_json(struct arena *a, const struct contract *c)
{
	return form_write(a, c, &contract_form, c);
}

static void shared_release(void *contract_shared)
{
	struct contract_shared *s = contract_shared;

	if (--s->n_users == 0)
		arena_free(s->arena);
}

static void hash_add(unsigned char sum[SHA256_BYTES], const struct json *v)
{
	AUTO(arena_auto) struct arena *tmp = arena_new();
	const char *text = json_text(tmp, v);
	unsigned char both[2][SHA256_BYTES];

	memcpy(both[0], sum, SHA256_BYTES);
	sha256(text, strlen(text), both[1]);
	sha256(both, sizeof(both), sum);
}

/* Adds the shared members of an object, or of a list of objects, to the hash. */
static void shared_hash(unsigned char sum[SHA256_BYTES], const struct form *f, const struct json *v)
{
	if (json_is_array(v)) {
		json_foreach (element, v)
			shared_hash(sum, f, element);
		return;
	}
	for (const struct row *r = f->rows; v && r->key; r++) {
		if (r->is_shared && json_get(v, r->key))
			hash_add(sum, json_get(v, r->key));
		else if (r->form)
			shared_hash(sum, r->form, json_get(v, r->key));
	}
}

/* Returns `s` if it has exactly the contract's shared members, or else a new shared part. A part
 * that took further members would grow with each edit of a document. The arena `user` holds a
 * reference to the result until it is freed. */
static struct contract_shared *shared_join(
	struct arena *user, struct contract_shared *s, const struct json *contract)
{
	unsigned char sum[SHA256_BYTES] = { 0 };

	shared_hash(sum, &contract_form, contract);
	if (!s || memcmp(s->sha256, sum, sizeof(sum)) != 0) {
		struct arena *a = arena_new();

		s = arena_alloc(a, sizeof(*s));
		s->arena = a;
		memcpy(s->sha256, sum, sizeof(sum));
	}
	s->n_users++;
	arena_defer(user, shared_release, s);
	return s;
}

size_t contract_shared_bytes(const struct contract_shared *shared)
{
	return arena_used(shared->arena) + shared->pattern_bytes;
}

struct contract *contract_load_sharing(struct arena *a, const char *text, size_t n,
	struct contract_shared **shared, struct err *err)
{
	AUTO(arena_auto) struct arena *tmp = arena_new();
	struct contract *c = arena_alloc(a, sizeof(*c));
	struct loader l = { .a = a, .tmp = tmp, .c = c, .err = err };
	const struct json *root = json_parse(tmp, text, n, err);

	if (shared)
		l.shared = *shared = shared_join(a, *shared, root);
	/* Check the version first, because another version may have other fields. */
	if (root && json_get_int(root, "version", 0) != CONTRACT_VERSION)
		err_set(err, ERR_INVALID, "version: expected %d", CONTRACT_VERSION);
	else if (root && form_read(&l, &contract_form, root, c))
		return c;
	err_wrap(err, "contract");
	return NULL;
}

struct contract *contract_load(struct arena *a, const char *text, size_t n, struct err *err)
{
	return contract_load_sharing(a, text, n, NULL, err);
}

struct contract *contract_load_file(struct arena *a, const char *path, struct err *err)
{
	AUTO(arena_auto) struct arena *tmp = arena_new();
	size_t n;
	const char *text = file_read(tmp, path, JSON_MAX_TEXT, &n, err);
	struct contract *c = text ? contract_load(a, text, n, err) : NULL;

	if (text && !c)
		err_wrap(err, "%s", path);
	return c;
}
