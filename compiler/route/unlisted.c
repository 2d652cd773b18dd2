#include "compiler/route/unlisted.h"

#include "compiler/guard/rules.h"
#include "compiler/guard/wider.h"
#include "compiler/openapi/backend_key.h"
#include "compiler/openapi/last_slash.h"
#include "compiler/openapi/path_index.h"
#include "compiler/policy/closure.h"
#include "gateway/core/auth/external/authorization.h"
#include "lib/base/arena.h"

enum {
	ROUTE_GUARDS = GUARD_OF_ACCESS | GUARD_OF_CLAIM_HEADER | GUARD_OF_REMOVED_HEADER,
	WRITING_METHODS = METHOD_POST | METHOD_PUT | METHOD_DELETE | METHOD_PATCH,
};

/* An operation, and the backends at which it guards a path. */
struct guarded {
	const struct model_operation *op;
	struct vec keys;
};

struct search {
	struct arena *a;
	struct model *m;
	struct vec all; /* struct guarded * */
	/* These spare most routes the comparison with each operation of a large document. */
	struct vec strictest; /* struct guarded *: their backends have no stricter one */
	const struct guarded *last_stricter; /* may be NULL */
};

/* Returns whether the operation has just the settings that its route gives to all methods. */
static bool operation_is_general(const struct model_operation *op)
{
	if (!op->route || op->route->lists_methods || op->is_carved)
		return false;
	vec_foreach (const struct model_rule *, rule, &op->rules)
		if (!rule->is_route && !rule->is_for_all && !rule->prefix)
			return false;
	return true;
}

/* ---- the guards at each backend ---- */

static void guarded_add(
	struct search *s, const struct model_operation *op, const struct model_operation *forwarder)
{
	/* The usual methods of a route stand for its unlisted ones, which a policy may have closed.
	 */
	if ((operation_is_unlisted(op) && operation_is_general(op)) ||
		operation_adds_slash(s->m, op))
		return;
	struct guarded *g = arena_alloc(s->a, sizeof(*g));

	*g = (struct guarded){ op, operation_backend_keys(s->m, forwarder) };
	vec_add(s->a, &s->all, g);
}

static void guarded_collect(struct search *s)
{
	struct model *m = s->m;
	const struct path_index index = path_index_build(s->a, m);
	const struct vec pairs = wider_pairs(m, &index);

	vec_foreach (const struct model_path *, p, &m->paths) {
		vec_foreach (const struct model_operation *, op, &p->operations)
			guarded_add(s, op, op);
		vec_foreach (const struct model_operation *, op, &p->hidden_operations)
			guarded_add(s, op, op);
		if (p->removed) {
			const struct model_operation *op =
				operation_removed(m, METHOD_GET, p->template);

			guarded_add(s, op, op);
		}
	}
	/* A closed path guards the backend to which the next wider one would send its calls. */
	vec_foreach (const struct wider_pair *, pair, &pairs)
		if (pair->is_next && operation_is_closed(pair->narrow))
			guarded_add(s, pair->narrow, pair->wide);
}

/* ---- comparing ---- */

static bool operation_is_stricter(
	struct model *m, const struct model_operation *other, const struct model_operation *own)
{
	const struct model_operation guards = operation_without_page(other);
	const struct guard_pair pair = { m, m, &guards, own, NULL };

	if (operation_keeps_callers_out(other) || other->contract.is_refused ||
		other->refused_templates.n > 0)
		return true;
	/* Routes often differ in their limits, but the checks of a document are its purpose. */
	for (const struct guard *g = NULL; (g = guard_next_weakened(&pair, g));)
		if (!other->route || g->flags & ROUTE_GUARDS)
			return true;
	return false;
}

static bool guarded_is_stricter(
	struct model *m, const struct guarded *other, const struct guarded *own)
{
	/* A hidden route without backends may be meant for any of them. */
	const bool has_same_backend = backend_keys_overlap(&other->keys, &own->keys) ||
				      (other->keys.n == 0 && other->op->is_hidden);

	return has_same_backend && operation_is_stricter(m, other->op, own->op);
}

/* Returns whether `own` has all guards of `other`, and no further backend. */
static bool guarded_covers(struct model *m, const struct guarded *own, const struct guarded *other)
{
	vec_foreach (const char *, key, &own->keys)
		if (!vec_has_str(&other->keys, key))
			return false;
	return !guard_find_weakened(&(struct guard_pair){ m, m, other->op, own->op, NULL });
}

static bool backend_has_stricter(struct search *s, const struct model_operation *op)
{
	struct guarded *own = arena_alloc(s->a, sizeof(*own));

	*own = (struct guarded){ op, operation_backend_keys(s->m, op) };
	if (s->last_stricter && guarded_is_stricter(s->m, s->last_stricter, own))
		return true;
	vec_foreach (const struct guarded *, other, &s->strictest)
		if (guarded_covers(s->m, own, other))
			return false;
	vec_foreach (const struct guarded *, other, &s->all)
		if (guarded_is_stricter(s->m, other, own)) {
			s->last_stricter = other;
			return true;
		}
	vec_add(s->a, &s->strictest, own);
	return false;
}

/* A service or a hook may guard any path, and the gateway cannot see which. */
static bool operation_is_judged_outside(const struct model *m, const struct model_operation *op)
{
	return operation_asks_service(&m->contract, &op->contract) || m->hooks.request;
}

static bool operation_needs_listing(struct search *s, const struct model_operation *op)
{
	return !operation_is_closed(op) &&
	       (operation_is_judged_outside(s->m, op) || backend_has_stricter(s, op));
}

/* ---- deciding ---- */

/* Returns the operation whose settings apply to the methods that the API names nowhere, or NULL. */
static const struct model_operation *others_find_like(struct search *s, const struct model_path *p)
{
	vec_foreach (const struct model_operation *, op, &p->operations) {
		if (!(op->method & WRITING_METHODS) || !operation_is_general(op))
			continue;
		struct model_operation other = *op;

		other.method = METHOD_OTHER;
		/* A policy may have left only the methods open that it names. */
		if (!op->secured && policy_closer(s->m, &other))
			return NULL;
		return operation_needs_listing(s, op) ? NULL : op;
	}
	return NULL;
}

void unlisted_methods_decide(struct model *m)
{
	if (m->routes.n == 0)
		return;
	AUTO(arena_auto) struct arena *scratch = arena_new();
	struct search s = { scratch, .m = m };

	guarded_collect(&s);
	vec_foreach (struct model_path *, p, &m->paths) {
		p->others_are_like = others_find_like(&s, p);
		vec_foreach (struct model_operation *, op, &p->operations)
			if (operation_is_unlisted(op))
				op->contract.needs_listing = operation_needs_listing(&s, op);
	}
}
