#include "gateway/core/problem.h"

#include "gateway/core/error_body.h"
#include "lib/base/arena.h"
#include "lib/json/json.h"

/* The status of a backend's failure in a problem response (RFC 9457). The default error format
 * reports all of these failures with status 500. */
static const struct {
	enum refusal_id refusal;
	int status;
} backend_problems[] = {
	{ REFUSAL_BACKEND_NOT_RESOLVED, 502 },
	{ REFUSAL_BACKEND_FAILED, 502 },
	{ REFUSAL_RESPONSE_INVALID, 502 },
	{ REFUSAL_CIRCUIT_OPEN, 503 },
	{ REFUSAL_BACKEND_TIMEOUT, 504 },
	{ REFUSAL_ENDPOINT_TIMEOUT, 504 },
};

/* Returns the status phrase, which the problem type "about:blank" requires as its title. */
static const char *status_phrase(int status)
{
	static const struct {
		int status;
		const char *phrase;
	} phrases[] = { { 400, "Bad Request" }, { 401, "Unauthorized" }, { 403, "Forbidden" },
		{ 404, "Not Found" }, { 405, "Method Not Allowed" }, { 406, "Not Acceptable" },
		{ 408, "Request Timeout" }, { 412, "Precondition Failed" },
		{ 413, "Content Too Large" }, { 414, "URI Too Long" },
		{ 415, "Unsupported Media Type" }, { 416, "Range Not Satisfiable" },
		{ 429, "Too Many Requests" }, { 500, "Internal Server Error" },
		{ 501, "Not Implemented" }, { 502, "Bad Gateway" }, { 503, "Service Unavailable" },
		{ 504, "Gateway Timeout" }, { 505, "HTTP Version Not Supported" } };

	for (size_t i = 0; i < ARRAY_LEN(phrases); i++)
		if (phrases[i].status == status)
			return phrases[i].phrase;
	return "Error";
}

void problem_convert(
	struct arena *a, const struct json *template, struct span request_id, struct verdict *v)
{
	const struct refusal_row *row = &refusals[v->refusal];
	const char *detail = v->description;

	/* A refusal may be a redirect to a sign-in, which has no body. */
	if (v->refusal == REFUSAL_NONE || v->status < 400)
		return;
	if (!detail)
		detail = arena_dupn(a, v->body.at, v->body.n);
	/* A refusal with a fixed body shares its fault code with other errors. That code's
	 * description would mislead, so use the refusal's own reason. */
	if (row->body)
		detail = row->reason;
	for (size_t i = 0; i < ARRAY_LEN(backend_problems); i++)
		if (backend_problems[i].refusal == v->refusal)
			v->status = backend_problems[i].status;
	struct json *body = json_format(a,
		"{'type':'about:blank','title':%s,'status':%d,'detail':%s,'code':%d}",
		status_phrase(v->status), v->status, detail, row->code);

	if (template) {
		json_set_str(a, body, "requestId", arena_dupn(a, request_id.at, request_id.n));
		body = error_body_fill(a, template, body);
	}
	v->content_type = template ? "application/json" : "application/problem+json";
	v->body = span_of(json_text(a, body));
}
