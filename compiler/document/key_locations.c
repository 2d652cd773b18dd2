#include "compiler/document/key_locations.h"

#include <stdlib.h>
#include <string.h>

#include "compiler/setting/security.h"
#include "gateway/core/http/header.h"
#include "gateway/core/http/header_rules.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

/* One apiKey scheme of the document. An "ordinary" operation checks the API's credentials, and not
 * those of a rule. */
struct key_scheme {
	struct model_name declared;
	size_t n_uses;	/* by ordinary operations */
	bool is_named;	/* by any operation */
	bool is_chosen; /* for an ordinary operation */
	bool is_paired; /* with a token, by any operation */
};

struct key_schemes {
	struct vec ranked; /* struct key_scheme * */
	struct map by_name;
};

/* Returns whether the gateway can read a key there, and remove it from the request. */
static bool location_is_usable(const struct model_name *n)
{
	if (str_empty(n->place_name) || strlen(n->place_name) > HEADER_RULES_MAX_NAME)
		return false;
	if (n->in == KEY_IN_QUERY)
		return true;
	return !security_key_header_is_invalid(n) && !str_eq_nocase(n->place_name, "cookie") &&
	       !header_is_denied(span_of(n->place_name),
		       HEADER_BY_CLIENT | HEADER_BY_HOOK | HEADER_BY_EXAMPLE);
}

static struct key_schemes schemes_read(struct reader *r)
{
	struct key_schemes all = { 0 };

	json_foreach (v, security_schemes_place(r).at) {
		struct key_scheme *s = arena_alloc(r->a, sizeof(*s));

		s->declared.name = json_key(v);
		if (!s->declared.name)
			continue;
		security_scheme_read(security_scheme_declared(r, json_key(v)).at, &s->declared);
		if (!location_is_usable(&s->declared))
			continue;
		vec_add(r->a, &all.ranked, s);
		map_set(r->a, &all.by_name, span_of(json_key(v)), s);
	}
	return all;
}

static bool operation_is_ordinary(const struct model_operation *op)
{
	return model_checks_credentials(op) && !op->securities && !op->is_hidden;
}

/* Returns whether an entry of the operation's `security` pairs the scheme with a token. Such a
 * scheme is usually meant for the backend, like the header that names a tenant. */
static bool operation_pairs_with_token(const struct model_operation *op, const struct key_scheme *s)
{
	if (!op->declared_security || security_scheme_is_token(&s->declared))
		return false;
	vec_foreach (const struct model_name *, own, &op->declared_security->names) {
		if (!str_eq(own->name, s->declared.name))
			continue;
		vec_foreach (const struct model_name *, other, &op->declared_security->names)
			if (other->entry == own->entry && security_scheme_is_token(other))
				return true;
	}
	return false;
}

static void uses_count(const struct key_schemes *all, const struct vec *operations)
{
	vec_foreach (const struct model_operation *, op, operations) {
		if (!op->declared_security)
			continue;
		vec_foreach (const struct model_name *, n, &op->declared_security->names) {
			struct key_scheme *s = map_get(&all->by_name, span_of(n->name));

			if (!s)
				continue;
			s->is_named = true;
			s->is_paired = s->is_paired || operation_pairs_with_token(op, s);
			s->n_uses += operation_is_ordinary(op);
		}
	}
}

/* Sorts the likeliest location of a key first. An entry may pair the key with a signature or an
 * application's ID, which must still reach the backend. The document's order cannot decide, because
 * an image does not keep it. */
static int schemes_compare(const void *x, const void *y)
{
	const struct key_scheme *a = *(const struct key_scheme *const *)x;
	const struct key_scheme *b = *(const struct key_scheme *const *)y;
	const bool a_is_token = security_scheme_may_be_token(&a->declared);
	const bool a_is_called_key = strcasestr(a->declared.place_name, "key") != NULL;

	if (a_is_token != security_scheme_may_be_token(&b->declared))
		return a_is_token ? 1 : -1;
	if (a->n_uses != b->n_uses)
		return a->n_uses > b->n_uses ? -1 : 1;
	if (a_is_called_key != (strcasestr(b->declared.place_name, "key") != NULL))
		return a_is_called_key ? -1 : 1;
	return strcmp(a->declared.name, b->declared.name);
}

static bool scheme_binds_security(const struct model_operation *op, const struct key_scheme *s)
{
	vec_foreach (const struct model_name *, n, &op->security->names)
		if (str_eq(n->bound_scheme, s->declared.name))
			return true;
	return false;
}

/* Returns whether name i of the operation's `security`, which names the scheme s, may be a key. A
 * scheme that accompanies a token elsewhere is one only if it is bound, or is the whole credential
 * here. */
static bool name_may_be_key(const struct model_operation *op, size_t i, const struct key_scheme *s)
{
	if (!s->is_paired || scheme_binds_security(op, s))
		return true;
	return op->secured && security_name_is_alone(op->declared_security, i) &&
	       !operation_pairs_with_token(op, s);
}

/* Gives the operation the highest ranked scheme of each entry of its `security`. */
static void declared_locations_add(
	struct arena *a, const struct key_schemes *all, struct model_operation *op)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();
	const struct model_security *list = op->declared_security;
	bool *has_location = arena_alloc(scratch, (json_len(list->place.at) + 1) * sizeof(bool));

	vec_foreach (struct key_scheme *, s, &all->ranked) {
		bool is_chosen = false;

		vec_foreach (const struct model_name *, n, &list->names)
			if (!has_location[n->entry] && str_eq(n->name, s->declared.name) &&
				name_may_be_key(op, n_i, s))
				is_chosen = has_location[n->entry] = true;
		if (is_chosen)
			vec_add(a, &op->key_locations, &s->declared);
		s->is_chosen |= is_chosen && operation_is_ordinary(op);
	}
}

/* Gives an operation that declares no key the locations of the rest of the API. Any of them may
 * have been the document's only one before. */
static void common_locations_add(
	struct arena *a, const struct key_schemes *all, struct model_operation *op)
{
	const struct model_name *own = op->key_locations.n > 0 ? op->key_locations.at[0] : NULL;

	if (own && !security_scheme_may_be_token(own))
		return;
	op->key_locations.n = 0;
	vec_foreach (struct key_scheme *, s, &all->ranked)
		if ((s->is_chosen || !s->is_named || &s->declared == own) &&
			!operation_pairs_with_token(op, s))
			vec_add(a, &op->key_locations, &s->declared);
}

void key_locations_choose(struct model *m)
{
	struct arena *a = m->reader.a;
	struct key_schemes all = schemes_read(&m->reader);

	/* After an error, a `security` list may be too long to compare its names in pairs. */
	if (all.ranked.n == 0 || m->reader.diagnostics->errors > 0)
		return;
	vec_foreach (const struct model_path *, p, &m->paths) {
		uses_count(&all, &p->operations);
		uses_count(&all, &p->hidden_operations);
	}
	qsort(all.ranked.at, all.ranked.n, sizeof(void *), schemes_compare);
	if (all.ranked.n > CONTRACT_MAX_KEY_LOCATIONS)
		all.ranked.n = CONTRACT_MAX_KEY_LOCATIONS;
	vec_foreach (const struct model_path *, p, &m->paths)
		vec_foreach (struct model_operation *, op, &p->operations)
			if (op->declared_security)
				declared_locations_add(a, &all, op);
	vec_foreach (const struct model_path *, p, &m->paths)
		vec_foreach (struct model_operation *, op, &p->operations)
			if (model_checks_credentials(op) && model_securities(m, op))
				common_locations_add(a, &all, op);
			else
				op->key_locations.n = 0; /* each scheme has only its own location */
}

struct vec key_locations_declared(struct model *m)
{
	const struct key_schemes all = schemes_read(&m->reader);
	struct vec declared = { 0 };

	if (all.ranked.n > 1)
		qsort(all.ranked.at, all.ranked.n, sizeof(void *), schemes_compare);
	vec_foreach (struct key_scheme *, s, &all.ranked)
		vec_add(m->reader.a, &declared, &s->declared);
	return declared;
}
