#include "gateway/core/fault.h"

#include "gateway/core/http/header.h"
#include "gateway/core/http/origin.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

/* Sorted by code. The spelling mistakes are the original's. */
const struct fault faults[] = {
	{ 400, "Bad Request", "The request is malformed" },
	{ 404, "Not Found", NULL },
	{ 405, "Method not allowed", NULL },
	{ 406, "Not Acceptable", "The document has no example of an accepted type" },
	{ 408, "Request Timeout", "The request took too long to arrive" },
	{ 412, "Precondition Failed", "The response does not meet the request's condition" },
	{ 413, "Request Entity Too Large", NULL },
	{ 414, "URI Too Long", NULL },
	{ 415, "Unsupported Media Type", "The body has a Content-Encoding" },
	{ 416, "Range Not Satisfiable", "The range lies outside of the response" },
	{ 429, "Too Many Requests", "Too many requests from this address have failed" },
	{ 500, "Internal Server Error", "The gateway could not process the request" },
	{ 501, "Not Implemented", "The request asks for what is not supported" },
	{ 502, "Bad Gateway", "The backend's response cannot be passed on" },
	{ 503, "Service Unavailable", "The gateway cannot take this request now" },
	{ 505, "HTTP Version Not Supported", "The gateway speaks HTTP/1.1 and HTTP/2" },
	{ 101503, "Runtime Error", "Error connecting to the back end" },
	{ 101504, "Runtime Error", "Connection timed out" },
	{ 101505, "Runtime Error", "Malformed URL" },
	{ 103500, "Internal Server Error", "A hook of the API failed" },
	{ 900800, "Message throttled out", "You have exceeded your quota" },
	{ 900802, "Message throttled out", "You have exceeded your quota" },
	{ 900803, "Message throttled out", "You have exceeded your quota" },
	{ 900804, "Message throttled out", "You have exceeded your quota" },
	{ 900805, "Message blocked", "You have been blocked from accesing the resource" },
	{ 900806, "Message throttled out", "You have exceeded your quota" },
	{ 900807, "Message throttled out",
		"Your calls came too fast. Wait, and then send them more slowly" },
	{ 900808, "Internal server error occured", "Internal server error occured" },
	{ 900809, "Internal server error occured", "POLICY ENFORCEMENT ERROR" },
	{ 900900, "Unclassified Authentication Failure",
		"Unclassified Authentication Failure. Unclassified Authentication Failure" },
	{ 900901, "Invalid Credentials",
		"Invalid Credentials. Make sure you have given the correct access token" },
	{ 900902, "Missing Credentials",
		"Missing Credentials. Make sure your API request provides required credentials" },
	{ 900903, "Access Token Expired",
		"Access Token Expired. Renew the access token and try again" },
	{ 900904, "Access Token Inactive",
		"Access Token Inactive. Unclassified Authentication Failure" },
	{ 900905, "Incorrect Access Token Type is provided",
		"Incorrect Access Token Type is provided. Unclassified Authentication Failure" },
	{ 900906, "No matching resource found in the API for the given request",
		"No matching resource found in the API for the given request. Check the API "
		"documentation and add a proper REST resource path to the invocation URL" },
	{ 900907, "The requested API is temporarily blocked",
		"The requested API is temporarily blocked. Unclassified Authentication Failure" },
	{ 900908, "Resource forbidden ",
		"Resource forbidden . Unclassified Authentication Failure" },
	{ 900909, "The subscription to the API is inactive",
		"The subscription to the API is inactive. Unclassified Authentication Failure" },
	{ 900910, "The access token does not allow you to access the requested resource",
		"The access token does not allow you to access the requested resource" },
	{ 900911, "Invalid Credentials",
		"Invalid Credentials. Make sure you have given the correct username and password" },
	{ 900912, "Invalid Format",
		"Invalid Format. Make sure you have given the credentials in correct format with "
		"\":\" character" },
	{ 900917, "Invalid Authentication scheme",
		"Invalid Authentication scheme. API can not be used with this authentication scheme" },
};

static_assert(ARRAY_LEN(faults) <= FAULTS_MAX, "metrics have room for each code");
const size_t n_faults = ARRAY_LEN(faults);

const struct fault *fault_find(int code)
{
	for (size_t i = 0; i < ARRAY_LEN(faults); i++)
		if (faults[i].code == code)
			return &faults[i];
	return NULL;
}

struct span fault_json(struct arena *a, int code, const char *message, const char *description)
{
	struct str s;

	str_init(&s, a, (size_t)64 * 1024);
	str_addf(&s, "{\"fault\":{\"code\":%d, \"message\":", code);
	json_add_quoted(&s, span_of(message));
	str_add(&s, ", \"description\":");
	json_add_quoted(&s, span_of(description));
	str_add(&s, "}}");
	return (struct span){ s.ptr, s.len };
}

void fault_text(int status, const char *body, struct verdict *ret)
{
	ret->kind = VERDICT_ANSWER;
	ret->status = status;
	ret->content_type = "text/plain";
	ret->body = span_of(body);
}

void fault_redirect(
	struct arena *a, const struct origin *to, struct span target, struct verdict *ret)
{
	struct answer_header *location = arena_alloc(a, sizeof(*location));

	location->name = "Location";
	location->value =
		arena_printf(a, "%s%.*s", origin_text(a, to).at, (int)target.n, target.at);
	fault_text(308, "", ret);
	ret->headers = location;
	ret->n_headers = 1;
}

void fault_describe(
	struct arena *a, enum refusal_id refusal, const char *description, struct verdict *ret)
{
	const struct refusal_row *row = &refusals[refusal];
	const struct fault *f = fault_find(row->code);
	const char *message = row->message ? row->message : f->message;

	if (!description)
		description = row->description ? row->description : f->description;
	fault_text(row->status, message, ret);
	ret->refusal = refusal;
	ret->reason = row->reason;
	ret->description = description;
	ret->fault_code = description ? row->code : 0;
	if (!description)
		return;
	ret->content_type = "application/json";
	ret->body = row->body ? span_of(row->body) : fault_json(a, row->code, message, description);
}

void fault_set(struct arena *a, enum refusal_id refusal, struct verdict *ret)
{
	fault_describe(a, refusal, NULL, ret);
}

void fault_negotiate(struct arena *a, struct span accept, struct verdict *v)
{
	const int code = refusals[v->refusal].code;

	if (!v->refusal || v->fault_code != 0 || !accept_names(accept, "application/json"))
		return;
	v->content_type = "application/json";
	v->body = fault_json(a, code, fault_find(code)->message, utf8_repair(a, v->body.at));
}
