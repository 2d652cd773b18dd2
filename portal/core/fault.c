#include "portal/core/fault.h"

#include <stdarg.h>
#include <stdio.h>

#include "lib/api/name.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/core/txn.h"

enum {
	DESCRIPTION_MAX = 1024,
};

static const struct {
	int status;
	const char *reason;
} reasons[] = {
	{ 400, "Bad Request" },
	{ 401, "Unauthorized" },
	{ 403, "Forbidden" },
	{ 404, "Not Found" },
	{ 405, "Method Not Allowed" },
	{ 409, "Conflict" },
	{ 412, "Precondition Failed" },
	{ 413, "Payload Too Large" },
	{ 415, "Unsupported Media Type" },
	{ 429, "Too Many Requests" },
	{ 500, "Internal Server Error" },
	{ 501, "Not Implemented" },
	{ 503, "Service Unavailable" },
};

const char *fault_reason(int status)
{
	for (size_t i = 0; i < ARRAY_LEN(reasons); i++)
		if (reasons[i].status == status)
			return reasons[i].reason;
	return "Error";
}

void fault_reply(struct txn *t, int status, const char *fmt, ...)
{
	char description[DESCRIPTION_MAX];
	va_list args;

	va_start(args, fmt);
	(void)vsnprintf(description, sizeof(description), fmt, args);
	va_end(args);
	web_reply_json(t->arena, &t->response, status,
		json_format(t->arena,
			"{'code':%d,'message':%s,'description':%s,'moreInfo':'','error':[]}",
			status, fault_reason(status), description));
}

const char *fault_detail(struct txn *t, const char *fmt, ...)
{
	char detail[DESCRIPTION_MAX];
	va_list args;

	if (t->request && str_eq(web_header(t->request, "x-requested-with"), "devportal"))
		return "";
	va_start(args, fmt);
	(void)vsnprintf(detail, sizeof(detail), fmt, args);
	va_end(args);
	return arena_dup(t->arena, detail);
}

bool fault_require_name(struct txn *t, const char *what, const char *text)
{
	if (name_is_title(text))
		return true;
	if (str_empty(text))
		fault_reply(t, 400, "%s is missing: enter some text", what);
	else
		fault_reply(t, 400,
			"%s is too long or has control characters: use one short line%s", what,
			fault_detail(t, " of at most 200 bytes"));
	return false;
}
