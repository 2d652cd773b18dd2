#include "cli/apictl/top/filter.h"

#include <string.h>

#include "cli/apictl/cli/terminal.h"
#include "lib/base/arena.h"
#include "lib/base/span.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

static bool status_is_class(const char *status)
{
	return str_eq_nocase(status + 1, "xx");
}

bool call_filter_status_is_valid(const char *status)
{
	return strlen(status) == 3 && status[0] >= '1' && status[0] <= '5' &&
	       (status_is_class(status) || strspn(status, "0123456789") == 3);
}

static bool status_matches(struct arena *a, const char *wanted, const struct json *line)
{
	const char *status = json_id(a, json_get(line, "status"));

	return status &&
	       (status_is_class(wanted) ? status[0] == wanted[0] : str_eq(status, wanted));
}

static bool request_id_matches(const char *wanted, const struct json *line)
{
	struct span ids = span_of(json_get_str(line, "backend_request_id")), id;

	if (str_eq(wanted, json_get_str(line, "request_id")) || span_is(ids, wanted))
		return true;
	/* A backend may have sent several. */
	while (span_next(&ids, ',', &id))
		if (span_is(span_trim(id), wanted))
			return true;
	return false;
}

/* Accepts a name both as the log has it and as it is printed. */
static bool caller_matches(struct arena *a, const char *wanted, const struct json *line)
{
	static const char *const keys[] = { "user", "application", "client" };

	for (size_t i = 0; i < ARRAY_LEN(keys); i++) {
		const char *logged = json_get_str(line, keys[i]);

		if (logged && (str_eq(logged, wanted) || str_eq(caller_name(a, logged), wanted)))
			return true;
	}
	return false;
}

bool call_filter_matches(struct arena *a, const struct call_filter *f, const struct json *line)
{
	return (!f->request_id || request_id_matches(f->request_id, line)) &&
	       (!f->status || status_matches(a, f->status, line)) &&
	       (!f->caller || caller_matches(a, f->caller, line));
}
