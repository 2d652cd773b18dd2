/* Separates a parameter's schema from all other uses of it, so that a correction of the parameter
 * does not loosen the bodies that use the same schema. */
#ifndef COMPILER_LEARN_UNSHARE_H
#define COMPILER_LEARN_UNSHARE_H

#include "compiler/learn/locate.h"
#include "lib/base/multimap.h"

struct copies {
	struct json *actions;
	struct multimap referrers; /* the objects with a $ref, by the address of its target */
	bool is_indexed;	   /* `referrers` matches the present document */
};

/* Returns whether `edited` belongs to the site of a parameter, and lies behind a reference. */
bool site_shares(const struct site *s, const struct json *edited);

/* Appends the overlay actions that replace the site's first reference by a copy of its target. It
 * makes the same change in the reader's document, so that later actions can select parts of the
 * copy. Returns false, and changes nothing, if a copy would have another meaning. */
bool site_unshare(const struct resources *all, const struct site *s, struct copies *copies);

/* Works like site_unshare for the references that lead into the site's parameter. Bundlers write
 * them, because they keep a schema at its first use. Returns false if one cannot be replaced. */
bool site_detach_referrers(
	const struct resources *all, const struct site *s, struct copies *copies);

#endif
