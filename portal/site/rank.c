#include "portal/site/rank.h"

#include <ctype.h>
#include <string.h>
#include <strings.h>

#include "lib/base/arena.h"
#include "lib/base/attr.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/core/catalog.h"

/* Each match of a query word scores the weight of the place in which it was found, multiplied by
 * the quality of the match. The scores of all words are added up. */
enum weight {
	WEIGHT_FIELD = 1,
	WEIGHT_DESCRIPTION = 1,
	WEIGHT_PATH = 2,
	WEIGHT_TAG = 3,
	WEIGHT_RESOURCE = 3, /* the last segment of the path */
	WEIGHT_SUMMARY = 4,
	WEIGHT_METHOD = 4,
	WEIGHT_WHOLE_SUMMARY = 12, /* see summary_score */
	WEIGHT_CALLED_PATH = 20,   /* see template_matches */
	WEIGHT_TITLE = 20,
};

enum quality {
	MATCH_NONE,
	MATCH_INSIDE, /* "order" in "reorder" */
	MATCH_PREFIX, /* "order" in "ordering" */
	MATCH_WORD,   /* "order" in "order" or "orders" */
};

enum {
	MIN_PLURAL = 4, /* the minimum length of a word whose final "s" is dropped */
	MIN_LENGTH_FOR_TYPO = 4,
};

/* Query words that imply HTTP methods. */
static const struct verb {
	const char *text;
	const char *methods;
} verbs[] = { { "create", "POST" }, { "add", "POST" }, { "new", "POST" }, { "post", "POST" },
	{ "get", "GET" }, { "list", "GET" }, { "read", "GET" }, { "update", "PUT PATCH" },
	{ "change", "PUT PATCH" }, { "put", "PUT" }, { "patch", "PATCH" }, { "delete", "DELETE" },
	{ "remove", "DELETE" }, { "head", "HEAD" }, { "option", "OPTIONS" } };

struct rank_query rank_query_parse(struct arena *a, const char *text)
{
	char *rest = arena_dup(a, text ? text : "");
	struct rank_query q = { .n = 0 };
	char *word;

	while (q.n < RANK_MAX_WORDS && (word = strsep(&rest, " \t"))) {
		const size_t n = strlen(word);

		if (n == 0)
			continue;
		/* Drop a plural "s", so that "orders" also finds "order". Paths are unchanged. */
		if (n >= MIN_PLURAL && *word != '/' && tolower((unsigned char)word[n - 1]) == 's')
			word[n - 1] = '\0';
		q.words[q.n].text = word;
		for (size_t i = 0; i < ARRAY_LEN(verbs); i++)
			if (str_eq_nocase(word, verbs[i].text))
				q.words[q.n].methods = verbs[i].methods;
		q.n++;
	}
	return q;
}

bool rank_query_allow_typos(struct rank_query *q)
{
	bool allows_any_typo = false;

	for (struct rank_word *w = q->words; w < q->words + q->n; w++) {
		w->allows_typo = strlen(w->text) >= MIN_LENGTH_FOR_TYPO && *w->text != '/';
		allows_any_typo = allows_any_typo || w->allows_typo;
	}
	return allows_any_typo;
}

/* Moves *at to the next word and returns its length, or 0 at the end of the text. */
static size_t word_next(const char **at)
{
	size_t n = 0;

	while (**at && !isalnum((unsigned char)**at))
		++*at;
	while (isalnum((unsigned char)(*at)[n]))
		n++;
	return n;
}

static bool same_letter(char x, char y)
{
	return tolower((unsigned char)x) == tolower((unsigned char)y);
}

/* Returns whether x (n letters) and y (m letters) have a Damerau-Levenshtein distance of at most 1.
 * Without their common prefix and suffix, only one letter or a swapped pair may remain. */
static bool words_differ_by_typo(const char *x, size_t n, const char *y, size_t m)
{
	while (n > 0 && m > 0 && same_letter(x[0], y[0])) {
		x++;
		y++;
		n--;
		m--;
	}
	while (n > 0 && m > 0 && same_letter(x[n - 1], y[m - 1])) {
		n--;
		m--;
	}
	if (n <= 1 && m <= 1)
		return true;
	return n == 2 && m == 2 && same_letter(x[0], y[1]) && same_letter(x[1], y[0]);
}

/* Returns whether the query word is within one typo of the word at `at`, or of its singular. */
static bool word_is_typo_of(const struct rank_word *w, const char *at, size_t n)
{
	if (!w->allows_typo)
		return false;
	if (words_differ_by_typo(at, n, w->text, strlen(w->text)))
		return true;
	return at[n - 1] == 's' && words_differ_by_typo(at, n - 1, w->text, strlen(w->text));
}

static bool text_matches_with_typo(const char *text, const struct rank_word *w)
{
	size_t n;

	for (const char *at = text; (n = word_next(&at)) > 0; at += n)
		if (word_is_typo_of(w, at, n))
			return true;
	return false;
}

/* Returns the best enum quality with which the word occurs in the text, which may be NULL. A match
 * with a typo counts like a prefix. */
static int quality_of(const char *text, const struct rank_word *w)
{
	const char *word = w->text;
	int best = MATCH_NONE;

	if (!text)
		return MATCH_NONE;
	if (w->allows_typo && text_matches_with_typo(text, w))
		best = MATCH_PREFIX;
	/* Grade each exact occurrence: inside a word, at its start, or as the whole word. */
	for (const char *at = text; (at = strcasestr(at, word)); at++) {
		const char *end = at + strlen(word);

		/* The plural counts as the whole word too. */
		if (*end == 's')
			end++;
		if (at > text && isalnum((unsigned char)at[-1]))
			best = best > MATCH_INSIDE ? best : MATCH_INSIDE;
		else if (isalnum((unsigned char)*end))
			best = MATCH_PREFIX;
		else
			return MATCH_WORD;
	}
	return best;
}

int rank_api(const struct rank_query *q, const struct entry *e)
{
	/* Start at 1, because 0 means no match, and an empty query matches every API. */
	int sum = 1;

	for (const struct rank_word *w = q->words; w < q->words + q->n; w++) {
		int score = WEIGHT_TITLE * quality_of(e->title, w) +
			    WEIGHT_PATH * quality_of(e->context, w) +
			    WEIGHT_TAG * quality_of(e->category, w);

		/* Tags, and then the description, count only if nothing has matched yet. */
		for (size_t i = 0; i < e->tags.n && score == 0; i++)
			score = WEIGHT_TAG * quality_of(e->tags.at[i], w);
		if (score == 0)
			score = WEIGHT_DESCRIPTION * quality_of(e->description, w);
		if (score == 0)
			return 0;
		sum += score;
	}
	return sum;
}

/* Returns a path without the API's base path. Any other text is unchanged. */
static const char *path_below_base(const struct entry *e, const char *path)
{
	const bool has_base = str_starts(path, e->context) && path[strlen(e->context)] == '/';

	return has_base ? path + strlen(e->context) : path;
}

/* Returns whether a concrete path such as "/store/products/501" matches the operation's template,
 * with or without the API's base path. */
static bool template_matches(const struct entry *e, const char *template, const char *text)
{
	const char *path = path_below_base(e, text);

	if (!template || *path != '/')
		return false;
	/* A route for all paths would otherwise match every other API's path. */
	if (path == text && str_starts(template, "/*"))
		return false;
	while (*path && (*template == '{' || *template == *path)) {
		const bool is_parameter = *template == '{';

		/* A parameter matches the rest of the segment. Other characters match one by
		 * one. */
		template += is_parameter ? strcspn(template, "/") : 1;
		path += is_parameter ? strcspn(path, "/") : 1;
	}
	return *template == '*' || (!*template && !*path);
}

/* Scores one word against an operation's summary, method, tags and path. */
static int word_score(const struct rank_word *w, const struct entry *e, const struct json *o)
{
	const char *path = json_get_str(o, "path");
	const struct rank_word relative = { .text = path_below_base(e, w->text),
		.allows_typo = w->allows_typo };
	const int path_quality = quality_of(path, &relative);
	int tag_quality = MATCH_NONE;
	int score = WEIGHT_SUMMARY * quality_of(json_get_str(o, "summary"), w);

	if (w->methods && json_get_str(o, "method") &&
		strstr(w->methods, json_get_str(o, "method")))
		score += WEIGHT_METHOD * MATCH_WORD;
	json_foreach (tag, json_get(o, "tags")) {
		tag_quality = quality_of(json_str(tag), w);
		if (tag_quality != MATCH_NONE)
			break;
	}
	if (path_quality != MATCH_NONE)
		score += WEIGHT_PATH * path_quality +
			 WEIGHT_RESOURCE * quality_of(strrchr(path, '/'), &relative);
	if (template_matches(e, path, w->text))
		score += WEIGHT_CALLED_PATH * MATCH_WORD;
	return score + WEIGHT_TAG * tag_quality;
}

/* Scores a word in the description. A match inside another word is ignored, because in a long text
 * it is mostly chance. */
static int description_score(const struct rank_word *w, const struct json *operation)
{
	const int quality = quality_of(json_get_str(operation, "description"), w);

	return quality >= MATCH_PREFIX ? WEIGHT_DESCRIPTION * quality : 0;
}

/* Returns whether the word at `at` (n letters) begins with a query word, or is a typo of one. */
static bool query_has(const struct rank_query *q, const char *at, size_t n)
{
	for (const struct rank_word *w = q->words; w < q->words + q->n; w++)
		if (strncasecmp(at, w->text, strlen(w->text)) == 0 || word_is_typo_of(w, at, n))
			return true;
	return false;
}

/* Returns a bonus that grows with the fraction of the summary's words that are in the query,
 * ignoring "a", "an" and "the". For example, "upload file" ranks "Upload a file" above "Upload part
 * of file". */
static int summary_score(const struct rank_query *q, const char *summary)
{
	int words = 0;
	int matched = 0;
	size_t n;

	for (const char *at = summary; at && (n = word_next(&at)) > 0; at += n) {
		/* Comparing n letters with "an" also matches "a". */
		if (strncasecmp(at, "an", n) == 0 ||
			(n == strlen("the") && strncasecmp(at, "the", n) == 0))
			continue;
		words++;
		if (query_has(q, at, n))
			matched++;
	}
	/* The fraction is squared, to favour summaries that match almost completely. */
	return words > 0 ? WEIGHT_WHOLE_SUMMARY * MATCH_WORD * matched * matched / (words * words)
			 : 0;
}

struct rank_match rank_operation(
	const struct rank_query *q, const struct entry *e, const struct json *operation)
{
	struct rank_match match = { .score = 0 };

	for (const struct rank_word *w = q->words; w < q->words + q->n; w++) {
		int score = word_score(w, e, operation);

		/* A word that only names the API adds no score, but does not exclude the
		 * operation. */
		if (score == 0 && (quality_of(e->title, w) || quality_of(e->context, w)))
			continue;
		if (score == 0)
			score = description_score(w, operation);
		if (score == 0) {
			score = WEIGHT_FIELD * quality_of(json_get_str(operation, "fields"), w);
			match.field = w->text;
		}
		if (score == 0)
			return (struct rank_match){ .score = 0 };
		match.score += score;
	}
	if (match.score > 0)
		match.score += summary_score(q, json_get_str(operation, "summary"));
	return match;
}
