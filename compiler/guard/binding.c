/* A set of listed Securities is a mask, in which bit i stands for name i of the list. A "slot" is
 * one credential that an entry of `security` requires, with the Securities that may supply it. Each
 * choice of one Security for every slot is an "alternative". */
#include "compiler/guard/binding.h"

#include <string.h>

#include "compiler/guard/rules.h"
#include "compiler/guard/security_order.h"
#include "compiler/policy/attached.h"
#include "compiler/setting/security.h"
#include "lib/api/apipolicy.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

enum {
	MAX_STEPS = 1000 * 1000, /* alternatives and pairs of schemes, in all operations */
};

/* How the operations use one scheme. */
struct use {
	const struct model_name *scheme;
	bool is_paired;	  /* an entry has it together with a token */
	bool is_unpaired; /* an entry has it without one */
	bool is_alone;	  /* an entry has nothing else */
};

struct binder {
	struct model *m;
	const struct toolkit_inputs *in;
	struct vec uses; /* struct use * */
	struct map uses_by_name;
	const struct json *general; /* the last list for the whole API that an operation had */
	uint32_t bound;		    /* its Securities that any of the schemes binds */
	size_t steps;
};

struct slot {
	const struct model_name *scheme;
	uint32_t securities;
	bool is_by_name;
	enum credential_type type;
	struct vec scopes; /* const char * */
};

struct entry {
	struct vec slots;  /* struct slot * */
	struct vec scopes; /* const char *: of the schemes that cannot check them */
	bool is_whole;	   /* all of its schemes are bound */
	bool has_scopes;
	bool has_unassigned_keys; /* it needs several keys, and nothing says which is whose */
};

/* The binding of one operation. */
struct draft {
	struct arena *a; /* freed after the operation */
	struct binder *binder;
	const struct model_operation *op;
	const struct model_security *listed;
	bool is_general;    /* see securities_are_general */
	struct vec entries; /* struct entry * */
	struct vec names;   /* struct model_name *: the alternatives */
	struct vec texts;   /* const char *: see alternative_text */
};

/* ---- schemes ---- */

static uint32_t securities_of_name(
	struct arena *a, const struct model_security *listed, const struct model_name *scheme)
{
	const char *name = scheme_object_name(a, scheme->name);

	vec_foreach (const struct model_name *, n, &listed->names)
		if (str_eq(n->name, name) || str_eq(api_policy_object(n->name), name))
			return 1U << n_i;
	return 0;
}

/* Returns whether the scheme is usually meant for the backend, like a session's cookie or the
 * header that names a tenant. Such a header may also accompany the key of the only candidate. */
static bool scheme_binds_only_by_name(
	const struct binder *b, const struct model_name *scheme, uint32_t candidates)
{
	const struct use *use = map_get(&b->uses_by_name, span_of(scheme->name));

	if (scheme_credential_type(scheme) != CREDENTIALS_KEY || scheme->in == KEY_IN_QUERY)
		return false;
	if (scheme->in == KEY_IN_COOKIE || !use->is_unpaired)
		return true;
	return use->is_paired && !use->is_alone && __builtin_popcount(candidates) == 1;
}

static struct slot scheme_bind(struct arena *a, const struct binder *b,
	const struct model_security *listed, const struct model_name *scheme)
{
	struct slot slot = { scheme, securities_of_name(a, listed, scheme),
		.type = scheme_credential_type(scheme) };

	slot.is_by_name = slot.securities != 0;
	if (!slot.is_by_name && !slot.type)
		return slot;
	vec_foreach (const struct model_name *, n, &listed->names) {
		const enum credential_type type =
			security_credential_type(security_find(b->in, n->name));

		if (!slot.is_by_name && type == slot.type)
			slot.securities |= 1U << n_i;
		else if (slot.is_by_name && type && slot.securities & 1U << n_i)
			slot.type = type;
	}
	if (!slot.is_by_name && scheme_binds_only_by_name(b, scheme, slot.securities))
		slot.securities = 0;
	return slot;
}

static bool entry_has_token(const struct model_security *list, size_t entry)
{
	vec_foreach (const struct model_name *, n, &list->names)
		if (n->entry == entry && security_scheme_is_token(n))
			return true;
	return false;
}

static bool operation_has_schemes(const struct model_operation *op)
{
	const struct model_security *list = op->declared_security;

	return list && list->names.n > 0 && list->names.n <= CONTRACT_MAX_REQUIREMENTS;
}

static void uses_add(struct binder *b, const struct model_security *list)
{
	struct arena *a = b->m->reader.a;

	b->steps += list->names.n * list->names.n;
	vec_foreach (const struct model_name *, n, &list->names) {
		struct use *use = map_get(&b->uses_by_name, span_of(n->name));

		if (!use) {
			use = arena_alloc(a, sizeof(*use));
			use->scheme = n;
			vec_add(a, &b->uses, use);
			map_set(a, &b->uses_by_name, span_of(n->name), use);
		}
		*(entry_has_token(list, n->entry) ? &use->is_paired : &use->is_unpaired) = true;
		use->is_alone |= security_name_is_alone(list, n_i);
	}
}

static void uses_collect(struct binder *b, const struct vec *operations)
{
	vec_foreach (const struct model_operation *, op, operations)
		if (operation_has_schemes(op) && b->steps <= MAX_STEPS)
			uses_add(b, op->declared_security);
}

/* ---- entries ---- */

static void scopes_add(struct arena *a, struct vec *to, const struct vec *scopes)
{
	vec_foreach (void *, scope, scopes)
		if (!vec_has_str(to, scope))
			vec_add(a, to, scope);
}

/* Returns whether the Securities accept only issued API keys, which have no scopes. */
static bool securities_lack_scopes(const struct draft *d, uint32_t securities)
{
	vec_foreach (const struct model_name *, n, &d->listed->names)
		if (securities & 1U << n_i &&
			!security_lacks_scopes(security_find(d->binder->in, n->name)))
			return false;
	return true;
}

/* Adds a slot to the entry, and returns it. If an earlier slot already stands for the same
 * credential, it returns that one. Slots that are bound by name must be added first. */
static struct slot *slot_add(struct arena *a, struct entry *e, struct slot slot)
{
	vec_foreach (struct slot *, earlier, &e->slots) {
		const uint32_t common = earlier->securities & slot.securities;

		if (!common)
			continue;
		if (slot.type == CREDENTIALS_KEY && earlier->is_by_name &&
			common != slot.securities) {
			slot.securities &= ~common;
			continue;
		}
		e->has_unassigned_keys |=
			slot.type == CREDENTIALS_KEY && __builtin_popcount(common) > 1;
		earlier->securities = common;
		return earlier;
	}
	vec_add(a, &e->slots, memcpy(arena_alloc(a, sizeof(slot)), &slot, sizeof(slot)));
	return e->slots.at[e->slots.n - 1];
}

static void scheme_add(const struct draft *d, struct entry *e, struct slot bound)
{
	const bool has_own_scopes = d->op->scopes == &d->op->security->scopes;
	struct slot *slot = bound.securities ? slot_add(d->a, e, bound) : NULL;

	e->is_whole &= slot != NULL;
	if (!has_own_scopes || bound.scheme->scopes.n == 0)
		return;
	e->has_scopes = true;
	scopes_add(d->a,
		slot && !securities_lack_scopes(d, slot->securities) ? &slot->scopes : &e->scopes,
		&bound.scheme->scopes);
}

static struct entry *entry_read(const struct draft *d, size_t number)
{
	struct entry *e = arena_alloc(d->a, sizeof(*e));

	e->is_whole = true;
	for (int is_by_name = 1; is_by_name >= 0; is_by_name--)
		vec_foreach (const struct model_name *, n, &d->op->declared_security->names) {
			if (n->entry != number)
				continue;
			const struct slot bound = scheme_bind(d->a, d->binder, d->listed, n);

			if (bound.is_by_name == is_by_name)
				scheme_add(d, e, bound);
		}
	return e;
}

static uint32_t entry_securities(const struct entry *e)
{
	uint32_t securities = 0;

	vec_foreach (const struct slot *, slot, &e->slots)
		securities |= slot->securities;
	return securities;
}

static size_t entry_count_keys(const struct entry *e)
{
	size_t n = 0;

	vec_foreach (const struct slot *, slot, &e->slots)
		n += slot->type == CREDENTIALS_KEY;
	return n;
}

/* ---- alternatives ---- */

static int by_text(const void *x, const void *y)
{
	return strcmp(*(const char *const *)x, *(const char *const *)y);
}

/* Returns a text that is equal for equal alternatives. */
static const char *alternative_text(struct arena *a, const struct vec *names)
{
	struct json *all = json_object(a);

	vec_foreach (const struct model_name *, n, names)
		json_set(a, all, n->name, json_of_texts(a, &n->scopes));
	return json_canonical(a, all);
}

static void alternative_add(struct draft *d, const struct vec *names)
{
	const char *text = alternative_text(d->a, names);

	if (vec_has_str(&d->texts, text))
		return;
	vec_add(d->a, &d->texts, arena_dup(d->a, text));
	vec_foreach (const struct model_name *, n, names) {
		struct model_name *copy = arena_alloc(d->a, sizeof(*copy));

		*copy = *n;
		copy->entry = d->texts.n;
		vec_add(d->a, &d->names, copy);
	}
}

/* Returns a listed name as it fills the slot. A token or password checks the scopes that no other
 * credential can, and a key checks them only if the entry has nothing but keys. */
static struct model_name slot_fill(struct arena *a, const struct entry *e, const struct slot *slot,
	const struct model_name *listed)
{
	const size_t n_keys = entry_count_keys(e);
	struct model_name n = *listed;

	n.bound_scheme = slot->scheme->name;
	scopes_add(a, &n.scopes, &slot->scopes);
	if (slot->type != CREDENTIALS_KEY || n_keys == e->slots.n)
		scopes_add(a, &n.scopes, &e->scopes);
	if (n.scopes.n > 1)
		qsort(n.scopes.at, n.scopes.n, sizeof(void *), by_text);
	if (slot->type == CREDENTIALS_KEY && n_keys > 1) {
		n.has_own_place = true;
		n.in = slot->scheme->in;
		n.place_name = slot->scheme->place_name;
	}
	return n;
}

/* Adds each alternative of the entry that begins with the names in `chosen`. */
static void alternatives_add(struct draft *d, const struct entry *e, struct vec *chosen)
{
	if (++d->binder->steps > MAX_STEPS)
		return;
	if (chosen->n == e->slots.n) {
		alternative_add(d, chosen);
		return;
	}
	const struct slot *slot = e->slots.at[chosen->n];

	vec_foreach (const struct model_name *, listed, &d->listed->names) {
		if (!(slot->securities & 1U << listed_i) || d->names.n > CONTRACT_MAX_REQUIREMENTS)
			continue;
		struct model_name n = slot_fill(d->a, e, slot, listed);

		vec_add(d->a, chosen, &n);
		alternatives_add(d, e, chosen);
		chosen->n--;
	}
}

static bool entry_binds_token_by_type(const struct entry *e)
{
	vec_foreach (const struct slot *, slot, &e->slots)
		if (slot->type == CREDENTIALS_TOKEN && !slot->is_by_name)
			return true;
	return false;
}

/* Adds the alternatives of an entry. The gateway cannot tell the tokens of two schemes apart if it
 * knows only their type, so an entry without scopes must not let them skip those of the others. */
static void entry_add(struct draft *d, const struct entry *e)
{
	const bool may_skip_scopes = !e->has_scopes && entry_binds_token_by_type(e);
	bool has_borrowed = false;

	vec_foreach (const struct entry *, other, &d->entries) {
		if (!may_skip_scopes || !other->has_scopes)
			continue;
		struct entry scoped = { e->slots, .is_whole = e->is_whole };

		scopes_add(d->a, &scoped.scopes, &other->scopes);
		vec_foreach (const struct slot *, slot, &other->slots)
			scopes_add(d->a, &scoped.scopes, &slot->scopes);
		alternatives_add(d, &scoped, &(struct vec){ 0 });
		has_borrowed = true;
	}
	if (!has_borrowed)
		alternatives_add(d, e, &(struct vec){ 0 });
}

/* ---- operations ---- */

/* Returns the Securities that the operation accepts only as its entries have them. */
static uint32_t securities_restricted(const struct draft *d)
{
	uint32_t in_entries = 0, combined = 0;

	vec_foreach (const struct entry *, e, &d->entries) {
		in_entries |= entry_securities(e);
		if (e->is_whole && e->slots.n > 1)
			combined |= entry_securities(e);
	}
	if (!d->is_general)
		return combined;
	/* With {}, the document admits everybody. An operation with scopes refuses issued keys. */
	if (!in_entries || d->op->declared_security->has_empty_entry ||
		(d->op->scopes->n > 0 && securities_lack_scopes(d, in_entries)))
		return 0;
	/* An operation that is reserved for some bound Securities is not meant for others either.
	 */
	return d->binder->bound & ~in_entries ? UINT32_MAX : d->binder->bound;
}

/* Copies the alternatives of the unbound list that have none of the restricted Securities. Returns
 * whether the draft then has the same alternatives as that list. */
static bool unrestricted_add(struct draft *d, uint32_t restricted)
{
	struct vec texts = { 0 };

	vec_foreach (void *, name, &d->op->security->names) {
		const struct vec alone = { .at = &name, .n = 1 };
		const char *text = alternative_text(d->a, &alone);

		vec_foreach (const struct model_name *, listed, &d->listed->names)
			if (!(restricted & 1U << listed_i) &&
				str_eq(listed->name, ((const struct model_name *)name)->name))
				alternative_add(d, &alone);
		if (!vec_has_str(&texts, text))
			vec_add(d->a, &texts, arena_dup(d->a, text));
	}
	vec_foreach (const char *, text, &texts)
		if (!vec_has_str(&d->texts, text))
			return false;
	return texts.n == d->texts.n;
}

static void names_replace(struct reader *r, struct model_security *to, const struct vec *names)
{
	to->is_bound = true;
	to->names = (struct vec){ 0 };
	vec_foreach (const struct model_name *, n, names) {
		struct model_name *copy = arena_alloc(r->a, sizeof(*copy));

		*copy = *n;
		copy->scopes = (struct vec){ 0 };
		scopes_add(r->a, &copy->scopes, &n->scopes);
		vec_add(r->a, &to->names, copy);
	}
	if (names->n > CONTRACT_MAX_REQUIREMENTS)
		reader_refuse(r, "LimitExceeded", to->place,
			"makes more than %d alternatives with the schemes of the document; name fewer Securities",
			CONTRACT_MAX_REQUIREMENTS);
}

static void unassigned_keys_refuse(struct model *m, const struct model_operation *op)
{
	reader_refuse_edit(&m->reader, "GuardDropped", op->declared_security->place,
		"the gateway refuses the calls that need both",
		"needs two API keys at once, but no listed Security has the name of their schemes, so one key would be enough; "
		"give each scheme and its Security the same name, or make an exception with a rule whose security lists one Security");
	operation_refuse(m, op);
}

static void general_list_bind(struct binder *b, const struct model_security *listed)
{
	b->general = listed->place.at;
	b->bound = 0;
	vec_foreach (const struct use *, use, &b->uses)
		b->bound |= scheme_bind(b->m->reader.a, b, listed, use->scheme).securities;
}

static void operation_bind(struct binder *b, struct model_operation *op)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct draft d = { a, b, op, .listed = model_securities(b->m, op),
		.is_general = securities_are_general(b->m, op) };
	size_t number = 0;

	if (d.is_general && d.listed->place.at != b->general)
		general_list_bind(b, d.listed);
	vec_foreach (const struct model_name *, n, &op->declared_security->names)
		if (n->entry != number) {
			number = n->entry;
			vec_add(a, &d.entries, entry_read(&d, number));
		}
	const uint32_t restricted = securities_restricted(&d);

	vec_foreach (const struct entry *, e, &d.entries) {
		if (e->has_unassigned_keys && d.is_general)
			unassigned_keys_refuse(b->m, op);
		if (entry_securities(e) & restricted && (e->is_whole || d.is_general))
			entry_add(&d, e);
	}
	if (!restricted || unrestricted_add(&d, restricted))
		return;
	names_replace(&b->m->reader, op->security, &d.names);
	vec_foreach (const struct model_name *, n, &d.listed->names)
		if (d.is_general && security_find(b->in, n->name))
			op->security->unbound |= (uint16_t)(restricted & ~b->bound & 1U << n_i);
}

/* An override replaces the credentials of all operations, and no rule could make an exception. */
static bool policy_replaces_schemes(const struct model *m)
{
	const struct model_policy *policy = policy_find_override(m, NULL, "security");

	return policy && !str_eq(policy->pinned_default, "security");
}

static bool model_lists_securities(const struct model *m)
{
	vec_foreach (const struct model_rule *, rule, &m->rules)
		if (json_get(rule->place.at, "security"))
			return true;
	return m->securities != NULL;
}

void bindings_apply(struct model *m, const struct toolkit_inputs *in)
{
	struct binder b = { m, .in = in };

	if (policy_replaces_schemes(m) || !model_lists_securities(m))
		return;
	vec_foreach (const struct model_path *, p, &m->paths) {
		uses_collect(&b, &p->operations);
		uses_collect(&b, &p->hidden_operations);
	}
	vec_foreach (const struct model_path *, p, &m->paths)
		vec_foreach (struct model_operation *, op, &p->operations)
			if (model_checks_credentials(op) && model_securities(m, op) &&
				operation_has_schemes(op) && b.steps <= MAX_STEPS)
				operation_bind(&b, op);
	if (b.steps > MAX_STEPS)
		reader_refuse(&m->reader, "LimitExceeded", (struct place){ .path = "security" },
			"has too many names and scopes for this many operations; list only what each operation needs");
}

/* ---- Securities that work nowhere ---- */

static bool security_is_accepted(const struct vec *models, const char *name)
{
	vec_foreach (const struct model *, m, models)
		vec_foreach (const struct model_path *, p, &m->paths)
			vec_foreach (const struct model_operation *, op, &p->operations)
				if (model_checks_credentials(op) && op->security &&
					security_lists(op->security, name))
					return true;
	return false;
}

/* Returns the unbound Securities that some operation keeps out. *ret_listed gets their list. */
static uint32_t unbound_collect(const struct model *m, const struct model_security **ret_listed)
{
	uint32_t unbound = 0;

	vec_foreach (const struct model_path *, p, &m->paths)
		vec_foreach (const struct model_operation *, op, &p->operations)
			if (op->security && op->security->unbound) {
				unbound |= op->security->unbound;
				*ret_listed = model_securities(m, op);
			}
	return unbound;
}

void bindings_check(const struct vec *models)
{
	vec_foreach (struct model *, m, models) {
		const struct model_security *listed = NULL;
		const uint32_t unbound = unbound_collect(m, &listed);

		for (size_t i = 0; listed && i < listed->names.n; i++) {
			const struct model_name *n = listed->names.at[i];

			/* A policy must not make an API invalid. */
			if (!n->is_of_policy && unbound & 1U << i &&
				!security_is_accepted(models, n->name))
				reader_refuse_edit(&m->reader, "SecurityNotUsable", n->place,
					"the gateway refuses its callers",
					"\"%s\" would work at no operation, because no scheme of the document names it, and each operation is reserved for other Securities; "
					"list it in the security of a rule for one operation, or remove it",
					n->name);
		}
	}
}
