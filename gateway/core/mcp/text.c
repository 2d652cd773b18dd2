#include "gateway/core/mcp/text.h"

#include "lib/json/json.h"

static void container_add(struct str *s, const struct value *v)
{
	const bool is_object = v->type == VALUE_OBJECT;

	str_addc(s, is_object ? '{' : '[');
	for (size_t i = 0; i < v->n; i++) {
		if (i > 0)
			str_addc(s, ',');
		if (is_object) {
			json_add_quoted(s, value_span(&v->members[i].name));
			str_addc(s, ':');
		}
		str_add_value(s, is_object ? &v->members[i].value : &v->items[i]);
	}
	str_addc(s, is_object ? '}' : ']');
}

void str_add_value(struct str *s, const struct value *v)
{
	if (v->type == VALUE_STRING)
		json_add_quoted(s, value_span(v));
	else if (v->type == VALUE_NUMBER)
		str_add_span(s, value_span(v));
	else if (v->type == VALUE_BOOLEAN)
		str_add(s, v->n ? "true" : "false");
	else if (v->type == VALUE_NULL)
		str_add(s, "null");
	else
		container_add(s, v);
}
