/* Writes values as JSON text. Numbers keep all of their digits. */
#ifndef GATEWAY_CORE_MCP_TEXT_H
#define GATEWAY_CORE_MCP_TEXT_H

#include "gateway/schema/value.h"
#include "lib/base/str.h"

static inline void str_add_span(struct str *s, struct span text)
{
	str_addn(s, text.at, text.n);
}

void str_add_value(struct str *s, const struct value *v);

#endif
