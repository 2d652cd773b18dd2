/* What applies to one operation: a list of {name, value, source}, each a text for people. */
#ifndef COMPILER_EXPLAIN_LINES_H
#define COMPILER_EXPLAIN_LINES_H

#include "compiler/openapi/model.h"

struct verdict;

struct explained {
	struct model *m;
	const struct model_operation *op;
	const struct toolkit_settings *settings;
	const struct policies *limits;	 /* those that are known */
	const struct contract *contract; /* loaded */
	const struct contract_api *api;
	const struct contract_operation *compiled; /* NULL: the operation is hidden */
	const struct verdict *call; /* NULL: the question is about the operation as a whole */
};

struct json *explained_lines(const struct explained *x);

#endif
