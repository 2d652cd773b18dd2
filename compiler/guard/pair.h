/* Judges two operations of which one, `lax`, may get calls that the guards of the other, `strict`,
 * are meant for (ADR 169). The finders here and in diff/ only list such pairs with
 * their relation. One table here decides which lost guard is an error, and how an author lifts it.
 */
#ifndef COMPILER_GUARD_PAIR_H
#define COMPILER_GUARD_PAIR_H

#include "compiler/guard/table.h"

enum relation {
	/* ---- within one revision ---- */
	RELATION_NARROWER,     /* `strict` would get the calls of `lax` if that were removed */
	RELATION_ELSEWHERE,    /* the same, but the two share no backend */
	RELATION_BEYOND_OPEN,  /* only open routes that omit a header from a claim lie between them
				*/
	RELATION_SIBLING,      /* a route has a wildcard in place of the other's last parameter */
	RELATION_WILDCARD,     /* the same for a documented operation */
	RELATION_HEAD,	       /* `lax` is the declared HEAD of a GET */
	RELATION_ALIAS,	       /* both have the same paths at the backend */
	RELATION_BELOW,	       /* all calls of a route reach a part of the other's paths there */
	RELATION_BELOW_CLOSED, /* the same, but `strict` only closes these paths */
	RELATION_OVERLAPPING,  /* some of its calls reach them */
	RELATION_MOVED,	       /* all calls of a documented operation reach the other's path */
	RELATION_MAYBE_MOVED,  /* the same, but the author may not mean the same service */

	/* ---- between two revisions ---- */
	RELATION_RELEASE,  /* `lax` is the same operation in a new release of the document */
	RELATION_HEIR,	   /* `strict` was removed, and `lax` gets its calls */
	RELATION_OMITTED,  /* the same, and `lax` is a route for undocumented calls */
	RELATION_ROLLBACK, /* `lax` belongs to the image to which the API would return */
};

/* Reports what `lax` lacks, with the lines that keep and lift it. An error refuses only edits: in
 * an accepted revision, the gateway refuses the calls of `lax` instead. It also
 * adds to lax->header_sources. */
void pair_judge(const struct guard_pair *pair, enum relation relation);

/* Returns the next guard after `previous` whose loss is an error, or NULL. */
const struct guard *pair_next_error(
	const struct guard_pair *pair, enum relation relation, const struct guard *previous);

/* Reports a result of pair_next_error for two revisions. Returns whether `lost` is NULL. */
bool pair_refuse_change(const struct guard_pair *pair, enum relation relation,
	const struct guard *lost, struct reader *report);

/* Returns whether `lax` is an open route that may omit a header which `strict` takes from a claim,
 * and has not lifted it. */
bool pair_omits_claim_header(const struct guard_pair *pair);

/* Returns whether `lax` admits a caller whom `strict` refuses, even on purpose. The gateway then
 * lets no call that is meant for `strict` go to `lax`. */
bool pair_loses_access(const struct guard_pair *pair);

#endif
