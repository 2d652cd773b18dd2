#include "security-svc/shared_key.h"

#include <string.h>

#include "lib/api/field.h"
#include "lib/api/finding.h"
#include "lib/api/security.h"
#include "lib/base/arena.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/plan/world.h"
#include "lib/x509/cert.h"

enum {
	MIN_KEY_BYTES = 32, /* RFC 7518, 3.2 */
	MAX_STORED_BYTES = 4096,
};

void shared_keys_refuse(const struct security *s, struct findings *f)
{
	vec_foreach (const struct security_entry *, e, &s->entries)
		if (e->shared_key)
			finding_add(f, FINDING_INVALID_FIELD, field_path(f, e->path, "sharedKey"),
				"is not allowed in the operator's namespace, whose Securities serve all teams; create the Security in the API's namespace");
}

/* Decodes base64 as leniently as applications do: in either alphabet, with or without padding, and
 * whatever the unused bits of the last digit are. Returns false if the text is not base64. */
static bool key_decode(struct arena *a, struct span text, struct span *ret)
{
	char *digits = arena_alloc(a, text.n + 4);
	size_t n = 0;

	for (size_t i = 0; i < text.n; i++) {
		const char c = text.at[i];

		if (c == '-' || c == '_')
			digits[n++] = c == '-' ? '+' : '/';
		else if (c != '\n' && c != '\r' && c != ' ' && c != '\t')
			digits[n++] = c;
	}
	while (n > 0 && digits[n - 1] == '=')
		n--;
	memset(digits + n, 'A', 3);
	ret->at = base64_decode(a, digits, (n + 3) / 4 * 4, &ret->n);
	ret->n = n * 3 / 4;
	return ret->at && n % 4 != 1;
}

static bool bytes_are_asymmetric(struct span bytes)
{
	static const char pem[] = "-----BEGIN ";

	return memmem(bytes.at, bytes.n, pem, strlen(pem)) || der_has_public_key(bytes.at, bytes.n);
}

const char *shared_key_convert(
	const struct security_entry *e, struct span stored, struct findings *f, struct span *ret)
{
	const struct shared_key_ref *ref = e->shared_key;
	struct arena *a = f->arena;
	struct span decoded;

	if (stored.n > MAX_STORED_BYTES)
		return arena_printf(a,
			"has %zu bytes in entry \"%s\", and the limit is %d; name the entry that contains only the key",
			stored.n, ref->entry, MAX_STORED_BYTES);
	const bool is_base64 = key_decode(a, stored, &decoded);

	/* Anybody could sign tokens with a public key, in whatever encoding it is stored. */
	if (bytes_are_asymmetric(stored) || (is_base64 && bytes_are_asymmetric(decoded)))
		return arena_printf(a,
			"has a certificate or a part of a key pair in entry \"%s\", which is never used as a shared key; set certificate instead of sharedKey",
			ref->entry);
	if (ref->is_base64 && !is_base64)
		return arena_printf(a,
			"has no base64 in entry \"%s\"; remove sharedKey.base64 unless the application decodes the entry",
			ref->entry);
	*ret = ref->is_base64 ? decoded : stored;
	if (ret->n < MIN_KEY_BYTES)
		return arena_printf(a,
			"has a key of less than %d bytes in entry \"%s\", which could be guessed from a single token; give the application a longer key, such as the output of openssl rand -hex 32",
			MIN_KEY_BYTES, ref->entry);
	if (!ref->is_base64 && stored.at[stored.n - 1] == '\n')
		finding_add(f, FINDING_ADJUSTED, field_path(f, e->path, "sharedKey"),
			"entry \"%s\" of Secret \"%s\" ends with a line break, which counts as part of the key; remove it if the application trims its key",
			ref->entry, ref->secret);
	return NULL;
}

static const struct security_entry *entry_find(
	struct arena *a, const struct security *s, const char *name)
{
	vec_foreach (const struct security_entry *, e, &s->entries)
		if (e->shared_key && e->shared_key->secret && e->shared_key->entry &&
			str_eq(shared_key_name(a, e->shared_key), name))
			return e;
	return NULL;
}

const char *shared_key_refresh(const struct world *w, const struct security *s, const char *name)
{
	const struct security_entry *e = entry_find(w->arena, s, name);
	struct findings ignored;
	struct span stored, key = { 0 };

	if (!e)
		return NULL;
	const struct json *secret =
		world_get(w, KIND_SECRET, w->root_ref.ns, e->shared_key->secret);

	findings_init(&ignored, w->arena);
	stored.at = data_entry(w->arena, secret, e->shared_key->entry, &stored.n);
	if (!stored.at || shared_key_convert(e, stored, &ignored, &key))
		return NULL;
	return base64_encode(w->arena, key.at, key.n);
}
