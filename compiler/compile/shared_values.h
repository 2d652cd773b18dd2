/* Fills the contract's lists of the values that operations share: source ranges, fixed responses,
 * traffic settings and locations of API keys. */
#ifndef COMPILER_COMPILE_SHARED_VALUES_H
#define COMPILER_COMPILE_SHARED_VALUES_H

#include "compiler/openapi/model.h"

struct shared_values;

/* Makes room in the contract for the values of the models (struct model *). */
struct shared_values *shared_values_new(
	struct arena *a, const struct vec *models, struct contract *c);

/* Adds the operation's values to the lists, unless they are there, and lets `to` refer to them. The
 * schemes of `to` and of the contract must be set. */
void shared_values_put(struct shared_values *s, const struct contract_api *api,
	const struct model_operation *op, struct contract_operation *to);

#endif
