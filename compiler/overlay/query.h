/* A parsed JSONPath, for parse.c and select.c. */
#ifndef COMPILER_OVERLAY_QUERY_H
#define COMPILER_OVERLAY_QUERY_H

#include "compiler/overlay/jsonpath.h"

enum expression_kind {
	EXPRESSION_LITERAL,
	EXPRESSION_QUERY,

	/* Functions that return a value. */
	EXPRESSION_LENGTH,
	EXPRESSION_COUNT,
	EXPRESSION_VALUE,

	/* From here on, the result is true or false. */
	EXPRESSION_MATCH,
	EXPRESSION_SEARCH,
	EXPRESSION_OR,
	EXPRESSION_AND,
	EXPRESSION_NOT,
	EXPRESSION_COMPARISON,
};

/* A comparison operator is the mask of the orders for which it is true. */
enum order {
	ORDER_LESS = 1 << 0,
	ORDER_EQUAL = 1 << 1,
	ORDER_GREATER = 1 << 2,
	ORDER_NONE = 1 << 3,
};

struct expression {
	enum expression_kind kind;
	const struct json *literal;
	const struct jsonpath *query;
	struct vec operands; /* struct expression * */
	unsigned int orders;
};

enum selector_kind {
	SELECTOR_NAME,
	SELECTOR_INDEX,
	SELECTOR_SLICE,
	SELECTOR_WILDCARD,
	SELECTOR_FILTER,
};

struct selector {
	enum selector_kind kind;
	const char *name;
	int64_t start; /* also the index */
	int64_t end;
	int64_t step;
	const struct expression *filter;
};

struct query_segment {
	bool is_descendant;
	struct vec selectors; /* struct selector * */
	struct query_segment *next;
};

struct jsonpath {
	bool is_relative;
	bool is_singular; /* it selects at most one value */
	struct query_segment *first;
};

#endif
