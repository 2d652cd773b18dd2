#include "cli/apictl/top/line.h"

#include "lib/base/arena.h"
#include "lib/base/clock.h"
#include "lib/base/err.h"
#include "lib/json/json.h"

bool log_line_parse(
	struct arena *a, const struct log_source *from, struct span text, struct log_line *ret)
{
	struct err not_json;
	struct json *fields = json_parse(a, text.at, text.n, &not_json);
	const char *time = json_get_str(fields, "time");

	*ret = (struct log_line){ .from = from,
		.api = from->is_shared ? json_get_str(fields, "member") : from->gateway,
		.fields = fields };
	return time && json_is_num(json_get(fields, "status")) &&
	       clock_parse(arena_printf(a, "%.19sZ", time), &ret->time_s);
}

const char *log_line_caller(const struct log_line *line)
{
	const char *caller = json_get_str(line->fields, "user");

	if (!caller)
		caller = json_get_str(line->fields, "application");
	return caller ? caller : json_get_str(line->fields, "client");
}
