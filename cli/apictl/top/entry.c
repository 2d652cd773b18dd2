#include "cli/apictl/top/entry.h"

#include "cli/apictl/cli/terminal.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

enum {
	MAX_ENTRY_BYTES = 16 * 1024, /* four times the longest line that a gateway writes */
};

/* Returns the name that a command takes for the object whose pod has served the call. */
static const char *object_name(struct arena *a, const struct log_line *line)
{
	return line->api ? line->api : arena_printf(a, "sharedgateway/%s", line->from->gateway);
}

static const char *field_text(const struct json *fields, const char *key)
{
	const char *text = json_get_str(fields, key);

	return str_empty(text) ? "-" : text;
}

static void causes_add(struct str *s, const struct json *fields)
{
	static const char *const keys[] = { "reason", "limit", "detail", "violations",
		"response_violations" };
	const char *separator = "  ";

	for (size_t i = 0; i < ARRAY_LEN(keys); i++)
		if (json_get_str(fields, keys[i])) {
			str_addf(s, "%s%s", separator, json_get_str(fields, keys[i]));
			separator = ": ";
		}
}

const char *entry_text(struct arena *a, const struct log_line *line, bool with_namespace)
{
	const struct json *fields = line->fields;
	const char *caller = log_line_caller(line);
	struct str s;

	str_init(&s, a, MAX_ENTRY_BYTES);
	str_addf(&s, "%s  ", field_text(fields, "time"));
	if (with_namespace)
		str_addf(&s, "%s/", line->from->ns);
	str_addf(&s, "%s  %lld  %s %s  %lldms  %s  %s", object_name(a, line),
		(long long)json_get_int(fields, "status", 0), field_text(fields, "method"),
		field_text(fields, "path"), (long long)json_get_int(fields, "ms", 0),
		caller ? caller_name(a, caller) : "-", field_text(fields, "request_id"));
	causes_add(&s, fields);
	return terminal_text(a, s.ptr);
}

const char *entry_json(struct arena *a, const struct log_line *line)
{
	json_set_str(a, line->fields, "namespace", line->from->ns);
	json_set_str(a, line->fields, "name", object_name(a, line));
	json_set_str(a, line->fields, "pod", line->from->pod);
	return terminal_json(a, line->fields);
}
