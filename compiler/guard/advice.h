/* Writes the lines with which an author keeps a lost guard, or lifts it on purpose. */
#ifndef COMPILER_GUARD_ADVICE_H
#define COMPILER_GUARD_ADVICE_H

#include "compiler/guard/table.h"

/* The guards that one message names. Each text is a list. */
struct loss {
	struct vec fields; /* const char * */
	const char *lacking;
	const char *keeping;
	const char *lifting;
	const char *rule;	/* the rule that replaces the route's value, or NULL */
	bool has_other_entries; /* the lifting line would also drop entries of `lax` itself */
};

/* Adds a guard that has an advice. `lacking` names what `lax` has lost of it. */
void loss_add(struct loss *loss, const struct guard_pair *pair, const struct guard *g,
	const char *lacking);

const char *loss_describe_remedy(const struct guard_pair *pair, const struct loss *loss);

/* Returns the guard's field with the value, or with an example if that is NULL or too long. */
const char *advice_keeping_line(struct arena *a, const struct guard *g, const struct json *value);

/* Says where the author can set a field for the operation: in its route, or in a rule. */
const char *operation_holder_text(struct arena *a, const struct model_operation *op);

#endif
