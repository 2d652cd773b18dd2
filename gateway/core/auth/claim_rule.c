/* Matches a token's claims against rules such as "role is admin or editor". The claims are
 * extracted once into token.values, which is cached with the token, and all matching reads that
 * copy. */
#include "gateway/core/auth/claim_rule.h"

#include "gateway/core/auth/jwt/claims.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

enum {
	MAX_VALUES = 100000,
	/* The bytes logged of the actual values, and of the expected ones; a log line has 256 bytes
	 * for both. */
	MAX_SHOWN = 100,
};

/* token.values is a sequence of NUL-terminated strings, each beginning with one of these marks. A
 * claim's values follow its name: {"role": ["a", "b"]} is stored as "nrole", "va", "vb". */
enum {
	MARK_NAME = 'n',
	MARK_VALUE = 'v',
	MARK_MEMBER = 'm', /* the name of a member of an object, whose value is an object, too */
	MARK_UNREADABLE = 'u',
};

static bool rule_finish(struct loader *l, void *object)
{
	struct claim_rule *rule = object;

	for (size_t i = 0; i < rule->values.n; i++)
		map_set(l->a, &rule->set, span_of(rule->values.at[i]), rule);
	/* A deny list is loaded without a contract, so deny.c extracts its claims itself. */
	return !l->c || claims_register(l, &l->c->rule_claims, rule->name);
}

static const struct row rule_rows[] = {
	{ "claim", ROW_TEXT, offsetof(struct claim_rule, name), sizeof(char *), .required = true },
	{ "values", ROW_TEXT, offsetof(struct claim_rule, values.at), sizeof(char *), MAX_VALUES,
		offsetof(struct claim_rule, values.n), .required = true, .not_empty = true },
	{ 0 },
};

const struct form claim_rule_form = { rule_rows, sizeof(struct claim_rule), rule_finish };

/* ---- a token's values ---- */

static void text_add(struct str *values, char mark, const char *text)
{
	str_addc(values, mark);
	str_addn(values, text, strlen(text) + 1);
}

const char *claim_value_text(struct arena *a, const struct json *v)
{
	return json_is_bool(v) ? json_text(a, v) : json_id(a, v);
}

static void value_add(struct str *values, const struct json *v)
{
	const char *text = claim_value_text(values->arena, v);

	if (!json_is_null(v))
		text_add(values, text ? MARK_VALUE : MARK_UNREADABLE, text ? text : "");
}

/* Zitadel writes roles as {"admin": {"ORGANIZATION": "DOMAIN"}}. Members with other values are left
 * out, because {"admin": false} must not match. */
static void members_add(struct str *values, const struct json *object)
{
	const size_t before = values->len;

	json_foreach (member, object)
		if (json_is_object(member))
			text_add(values, MARK_MEMBER, json_key(member));
	if (values->len == before)
		text_add(values, MARK_UNREADABLE, "");
}

void claim_values_add(struct str *values, const struct token *t, const char *name)
{
	bool is_hidden;
	const struct json *claim = claim_find(t->payload, name, &is_hidden);

	text_add(values, MARK_NAME, name);
	if (json_is_array(claim)) {
		json_foreach (element, claim)
			value_add(values, element);
	} else if (json_is_object(claim)) {
		members_add(values, claim);
	} else if (claim) {
		value_add(values, claim);
	} else if (is_hidden) {
		/* The claim may exist where its path cannot reach it, such as in a list. */
		text_add(values, MARK_UNREADABLE, "");
	} else if (str_eq(name, "sub")) {
		/* Credentials such as passwords have a subject, but no claim for it. */
		text_add(values, MARK_VALUE, t->subject);
	}
}

/* Returns the position of the claim's values, or NULL if the claim was not extracted from the
 * token. */
static const char *values_find(struct texts values, const char *name)
{
	for (size_t at = 0; at < values.bytes;) {
		const char *text = values.at + at;

		at += strlen(text) + 1;
		if (*text == MARK_NAME && strcmp(text + 1, name) == 0)
			return values.at + at;
	}
	return NULL;
}

bool claim_values_have(struct texts values, const char *name)
{
	return values_find(values, name) != NULL;
}

static bool position_has_value(const struct token *t, const char *at)
{
	return at && at < t->values.at + t->values.bytes && *at != MARK_NAME;
}

/* ---- matching ---- */

const char *claim_value_next(const struct token *t, const char *name, const char *previous)
{
	const char *at;

	if (!t)
		return NULL;
	at = previous ? previous + strlen(previous) + 1 : values_find(t->values, name);
	while (position_has_value(t, at) && *at != MARK_VALUE)
		at += strlen(at) + 1;
	return position_has_value(t, at) ? at + 1 : NULL;
}

bool claim_has(const struct token *t, const char *name, const char *value)
{
	if (!value)
		return t && position_has_value(t, values_find(t->values, name));
	for (const char *candidate = NULL; (candidate = claim_value_next(t, name, candidate));)
		if (str_eq(candidate, value))
			return true;
	return false;
}

static enum claim_match values_match(
	const struct claim_rule *rule, const struct token *t, bool reads_members)
{
	const char *at = values_find(t->values, rule->name);
	enum claim_match result = at ? CLAIM_DIFFERS : CLAIM_UNREADABLE;

	while (position_has_value(t, at)) {
		const struct span value = span_of(at + 1);

		if (*at == MARK_UNREADABLE || (*at == MARK_MEMBER && !reads_members))
			return CLAIM_UNREADABLE;
		/* Continue after a match, because a later element may be unreadable. */
		if (result == CLAIM_DIFFERS && map_get(&rule->set, value))
			result = CLAIM_MATCHES;
		/* Skip the mark, the value and its NUL. */
		at += value.n + 2;
	}
	return result;
}

enum claim_match claim_rule_match(const struct claim_rule *rule, const struct token *t)
{
	return values_match(rule, t, false);
}

bool claim_rules_have(const struct claim_rules *rules, const char *name)
{
	for (size_t i = 0; i < rules->n; i++)
		if (str_eq(rules->at[i].name, name))
			return true;
	return false;
}

const struct claim_rule *claim_rules_find_unmet(
	const struct claim_rules *rules, const struct token *t)
{
	for (size_t i = 0; i < rules->n; i++)
		if (values_match(&rules->at[i], t, true) != CLAIM_MATCHES)
			return &rules->at[i];
	return NULL;
}

/* Returns whether each value of `given` is also a value of `needed`. It avoids rule->set, which
 * only the loader fills, so that the compiler can call it too. */
static bool rule_implies(const struct claim_rule *given, const struct claim_rule *needed)
{
	if (!str_eq(given->name, needed->name))
		return false;
	for (size_t i = 0; i < given->values.n; i++) {
		size_t k = 0;

		while (k < needed->values.n && !str_eq(needed->values.at[k], given->values.at[i]))
			k++;
		if (k == needed->values.n)
			return false;
	}
	return true;
}

bool claim_rules_imply(const struct claim_rules *given, const struct claim_rules *needed)
{
	for (size_t i = 0; i < needed->n; i++) {
		size_t k = 0;

		while (k < given->n && !rule_implies(&given->at[k], &needed->at[i]))
			k++;
		if (k == given->n)
			return false;
	}
	return true;
}

/* ---- for the log ---- */

static void shown_add(struct str *s, const char *separator, const char *text)
{
	if (s->len < MAX_SHOWN)
		str_addf(s, "%s\"%.*s\"", s->len > 0 ? separator : "", MAX_SHOWN, text);
}

static const char *shown_text(const struct str *s)
{
	if (s->len <= MAX_SHOWN)
		return s->ptr;
	return arena_printf(
		s->arena, "%s...", utf8_repair(s->arena, arena_dupn(s->arena, s->ptr, MAX_SHOWN)));
}

const char *claim_mismatch_text(struct arena *a, const char *name, struct texts found,
	const struct contract_words *expected)
{
	struct str has, wants;

	str_init(&has, a, (size_t)3 * MAX_SHOWN);
	str_init(&wants, a, (size_t)3 * MAX_SHOWN);
	for (size_t at = 0; at < found.bytes; at += strlen(found.at + at) + 1)
		shown_add(&has, ", ", found.at + at);
	for (size_t i = 0; i < expected->n; i++)
		shown_add(&wants, " or ", expected->at[i]);
	return arena_printf(a, "claim %s is %s, expected %s", name,
		has.len > 0 ? shown_text(&has) : "missing", shown_text(&wants));
}

const char *claim_rule_explain(
	struct arena *a, const struct claim_rule *rule, const struct token *t)
{
	struct str found;

	if (values_match(rule, t, true) == CLAIM_UNREADABLE)
		return arena_printf(a,
			"claim %s cannot be read, expected a string, an integer, a boolean, a list of them, or an object of objects",
			rule->name);
	str_init(&found, a, t->values.bytes);
	/* Copy each value without its mark, but with its NUL. */
	for (const char *at = values_find(t->values, rule->name); position_has_value(t, at);
		at += strlen(at) + 1)
		str_addn(&found, at + 1, strlen(at));
	return claim_mismatch_text(
		a, rule->name, (struct texts){ found.ptr, found.len }, &rule->values);
}
