/* Describes the settings of one operation as a list of {name, value, source} for display. */
#ifndef COMPILER_EXPLAIN_LINES_H
#define COMPILER_EXPLAIN_LINES_H

#include "compiler/openapi/model.h"

struct verdict;

/* The operation to explain, both as the model has it (m, op) and as compiled (api, compiled). */
struct explained {
	struct model *m;
	const struct model_operation *op;
	const struct toolkit_settings *settings;
	const struct policies *limits;	 /* the rate limits whose values are known */
	const struct contract *contract; /* as a gateway loads it */
	const struct contract_api *api;
	const struct contract_operation *compiled; /* NULL if the operation is hidden */
	const struct verdict *call; /* NULL: the question is about the operation as a whole */
};

struct json *explained_lines(const struct explained *subject);

#endif
