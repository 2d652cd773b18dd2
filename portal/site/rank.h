/* Scores how well an API or an operation matches a search. */
#ifndef PORTAL_SITE_RANK_H
#define PORTAL_SITE_RANK_H

#include <stddef.h>

struct arena;
struct entry;
struct json;

enum {
	RANK_MAX_WORDS = 8,
};

struct rank_query {
	struct rank_word {
		const char *text; /* without the "s" of a plural */
		/* The HTTP methods that the word implies, such as "PUT PATCH", or NULL. */
		const char *methods;
		bool allows_typo; /* one letter may be wrong, missing, added or swapped */
	} words[RANK_MAX_WORDS];
	size_t n;
};

struct rank_query rank_query_parse(struct arena *a, const char *text);

/* Allows typos in a query that has found nothing. Returns false if all its words are too short for
 * that. */
bool rank_query_allow_typos(struct rank_query *q);

/* Returns the API's score, which is 0 unless every word matches. An empty query matches every
 * API. */
int rank_api(const struct rank_query *q, const struct entry *e);

struct rank_match {
	int score;	   /* 0 if the operation does not match */
	const char *field; /* a query word that matched only a field's name, or NULL */
};

/* Scores an operation. Each word must be in the operation, or in the title or base path of its API.
 * At least one must be in the operation. */
struct rank_match rank_operation(
	const struct rank_query *q, const struct entry *e, const struct json *operation);

#endif
