/* Shorthands for the compiler's interface. */
#ifndef TESTS_SUPPORT_TOOLKIT_H
#define TESTS_SUPPORT_TOOLKIT_H

#include <string.h>

#include "compiler/toolkit.h"
#include "lib/base/arena.h"
#include "lib/base/hash.h"

static inline void toolkit_check(struct arena *a, const struct toolkit_document *documents,
	size_t n, struct toolkit_scan *ret)
{
	toolkit_check_inputs(
		a, &(struct toolkit_inputs){ .documents = documents, .n_documents = n }, ret);
}

static inline char *toolkit_contract_sha256(struct arena *a, const struct contract *c)
{
	AUTO(arena_auto) struct arena *tmp = arena_new();
	const char *text = toolkit_contract_text(tmp, c);

	return sha256_hex(a, text, strlen(text));
}

#endif
