#include "portal/rest/search.h"

#include <fnmatch.h>
#include <string.h>
#include <strings.h>

#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "portal/core/catalog.h"

enum key {
	KEY_NAME,
	KEY_VERSION,
	KEY_PROVIDER,
	KEY_CONTEXT,
	KEY_STATUS,
	KEY_TAG,
	KEY_ID,
	KEYS,
};

static const char *const keys[KEYS] = {
	"name:", "version:", "provider:", "context:", "status:", "tag:", "id:"
};

struct terms {
	const char *of[KEYS]; /* a pattern for each key, or NULL to match anything */
};

/* ---- the query ---- */

/* Returns the key with which the text begins, or KEYS if there is none. */
static enum key key_at(const char *p)
{
	for (int k = 0; k < KEYS; k++)
		if (strncasecmp(p, keys[k], strlen(keys[k])) == 0)
			return (enum key)k;
	return KEYS;
}

/* Reads a quoted text or a single word, and advances *p past it. */
static const char *read_value(struct arena *a, const char **p)
{
	const bool quoted = **p == '"';
	const char *from = quoted ? *p + 1 : *p;
	size_t n = strcspn(from, quoted ? "\"" : " ");

	*p = from + n;
	/* Skip the closing quote. */
	if (quoted && **p == '"')
		++*p;
	return arena_dupn(a, from, n);
}

/* Only "*" is special in a search, so the other special characters of fnmatch are escaped. */
static const char *pattern_of(struct arena *a, const char *text)
{
	char *pattern = arena_alloc(a, 2 * strlen(text) + 1);

	for (char *at = pattern; *text; text++) {
		if (strchr("?[\\", *text))
			*at++ = '\\';
		*at++ = *text;
	}
	return pattern;
}

/* Parses a query such as `name:Online Store version:v1`. Words that belong to no key are searched
 * for anywhere in the name, unless the query has "name:". */
static struct terms parse(struct arena *a, const char *p)
{
	struct terms terms = { .of = { NULL } };
	const char **unfinished_value = NULL; /* the unquoted value that the next word continues */
	const char *words = NULL;

	for (p += strspn(p, " "); *p; p += strspn(p, " ")) {
		const enum key k = key_at(p);
		const char *text;
		bool quoted;

		if (k < KEYS)
			p += strlen(keys[k]);
		quoted = *p == '"';
		text = pattern_of(a, read_value(a, &p));
		if (k < KEYS) {
			terms.of[k] = text;
			unfinished_value = quoted ? NULL : &terms.of[k];
		} else {
			const char **to = unfinished_value ? unfinished_value : &words;

			*to = *to ? arena_printf(a, "%s %s", *to, text) : text;
		}
	}
	if (words && !terms.of[KEY_NAME])
		terms.of[KEY_NAME] = arena_printf(a, "*%s*", words);
	return terms;
}

/* ---- matching ---- */

static const char *without_separators(struct arena *a, const char *text)
{
	char *copy = arena_dup(a, text);
	size_t n = 0;

	for (const char *c = text; *c; c++)
		if (!strchr("-_ ", *c))
			copy[n++] = *c;
	copy[n] = '\0';
	return copy;
}

/* Removes "@carbon.super", which WSO2 appends to the users of its default tenant. */
static const char *without_tenant(struct arena *a, const char *user)
{
	static const char tenant[] = "@carbon.super";

	return user && str_ends(user, tenant) ? arena_dupn(a, user, strlen(user) - strlen(tenant))
					      : user;
}

/* Matches one term. An empty term matches anything, because clients send it for an omitted
 * option. */
static bool term_matches(const struct terms *q, enum key k, const char *text)
{
	return str_empty(q->of[k]) || fnmatch(q->of[k], text, FNM_CASEFOLD) == 0;
}

static bool tags_match(const struct terms *q, const struct vec *tags)
{
	vec_foreach (const char *, tag, tags)
		if (term_matches(q, KEY_TAG, tag))
			return true;
	return str_empty(q->of[KEY_TAG]);
}

static bool entry_matches(const struct terms *q, const struct entry *e, const char *title)
{
	return term_matches(q, KEY_NAME, title) && term_matches(q, KEY_VERSION, e->version) &&
	       term_matches(q, KEY_PROVIDER, e->provider) &&
	       term_matches(q, KEY_CONTEXT, e->context) &&
	       term_matches(q, KEY_STATUS, lifecycle_name(e->state)) &&
	       term_matches(q, KEY_ID, e->id) && tags_match(q, &e->tags);
}

struct vec search(struct arena *a, const struct vec *entries, const char *query,
	search_filter *filter, const void *arg)
{
	struct terms terms = parse(a, query ? query : "");
	struct vec found = { .n = 0 };

	terms.of[KEY_PROVIDER] = without_tenant(a, terms.of[KEY_PROVIDER]);
	vec_foreach (struct entry *, e, entries)
		if (entry_matches(&terms, e, e->title) && filter(arg, e))
			vec_add(a, &found, e);
	if (found.n > 0 || !terms.of[KEY_NAME])
		return found;
	/* Nothing matched, so try again while ignoring "-", "_" and spaces in names. */
	terms.of[KEY_NAME] = without_separators(a, terms.of[KEY_NAME]);
	if (!*terms.of[KEY_NAME])
		return found;
	vec_foreach (struct entry *, e, entries)
		if (entry_matches(&terms, e, without_separators(a, e->title)) && filter(arg, e))
			vec_add(a, &found, e);
	return found;
}
