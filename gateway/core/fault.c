#include "gateway/core/fault.h"

#include "gateway/core/http/header.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"

/* Sorted by code. The spelling mistakes are the original's. */
const struct fault faults[] = {
	{ 400, 400, "Bad Request", "The request is malformed" },
	{ 404, 404, "Not Found", NULL },
	{ 405, 405, "Method not allowed", NULL },
	{ 406, 406, "Not Acceptable", "The document has no example of an accepted type" },
	{ 408, 408, "Request Timeout", "The request took too long to arrive" },
	{ 412, 412, "Precondition Failed", "The response does not meet the request's condition" },
	{ 413, 413, "Request Entity Too Large", NULL },
	{ 414, 414, "URI Too Long", NULL },
	{ 415, 415, "Unsupported Media Type", "The body has a Content-Encoding" },
	{ 416, 416, "Range Not Satisfiable", "The range lies outside of the response" },
	{ 429, 429, "Too Many Requests", "Too many requests from this address have failed" },
	{ 500, 500, "Internal Server Error", "The gateway could not process the request" },
	{ 501, 501, "Not Implemented", "The request asks for what is not supported" },
	{ 503, 503, "Service Unavailable", "The gateway cannot take this request now" },
	{ 505, 505, "HTTP Version Not Supported", "The gateway speaks HTTP/1.1 and HTTP/2" },
	{ 101503, 500, "Runtime Error", "Error connecting to the back end" },
	{ 101504, 500, "Runtime Error", "Connection timed out" },
	{ 101505, 500, "Runtime Error", "Malformed URL" },
	{ FAULT_HOOK, 500, "Internal Server Error", "A hook of the API failed" },
	{ 900800, 429, "Message throttled out", "You have exceeded your quota" },
	{ 900802, 429, "Message throttled out", "You have exceeded your quota" },
	{ 900803, 429, "Message throttled out", "You have exceeded your quota" },
	{ 900804, 429, "Message throttled out", "You have exceeded your quota" },
	{ 900805, 403, "Message blocked", "You have been blocked from accesing the resource" },
	{ 900806, 429, "Message throttled out", "You have exceeded your quota" },
	{ 900808, 500, "Internal server error occured", "Internal server error occured" },
	{ 900809, 500, "Internal server error occured", "POLICY ENFORCEMENT ERROR" },
	{ 900900, 500, "Unclassified Authentication Failure",
		"Unclassified Authentication Failure. Unclassified Authentication Failure" },
	{ 900901, 401, "Invalid Credentials",
		"Invalid Credentials. Make sure you have given the correct access token" },
	{ 900902, 401, "Missing Credentials",
		"Missing Credentials. Make sure your API request provides required credentials" },
	{ 900903, 401, "Access Token Expired",
		"Access Token Expired. Renew the access token and try again" },
	{ 900904, 401, "Access Token Inactive",
		"Access Token Inactive. Unclassified Authentication Failure" },
	{ 900905, 401, "Incorrect Access Token Type is provided",
		"Incorrect Access Token Type is provided. Unclassified Authentication Failure" },
	{ 900906, 403, "No matching resource found in the API for the given request",
		"No matching resource found in the API for the given request. Check the API "
		"documentation and add a proper REST resource path to the invocation URL" },
	{ 900907, 401, "The requested API is temporarily blocked",
		"The requested API is temporarily blocked. Unclassified Authentication Failure" },
	{ 900908, 403, "Resource forbidden ",
		"Resource forbidden . Unclassified Authentication Failure" },
	{ 900909, 401, "The subscription to the API is inactive",
		"The subscription to the API is inactive. Unclassified Authentication Failure" },
	{ 900910, 403, "The access token does not allow you to access the requested resource",
		"The access token does not allow you to access the requested resource" },
	{ 900911, 401, "Invalid Credentials",
		"Invalid Credentials. Make sure you have given the correct username and password" },
	{ 900912, 401, "Invalid Format",
		"Invalid Format. Make sure you have given the credentials in correct format with "
		"\":\" character" },
	{ 900917, 401, "Invalid Authentication scheme",
		"Invalid Authentication scheme. API can not be used with this authentication scheme" },
};

_Static_assert(ARRAY_LEN(faults) <= FAULTS_MAX, "metrics have room for each code");
const size_t n_faults = ARRAY_LEN(faults);

const struct fault *fault_find(int code)
{
	for (size_t i = 0; i < ARRAY_LEN(faults); i++)
		if (faults[i].code == code)
			return &faults[i];
	return NULL;
}

static void add_escaped(struct str *s, const char *text)
{
	for (; *text; text++) {
		unsigned char c = (unsigned char)*text;

		if (c < 0x20) {
			str_addf(s, "\\u%04x", c);
			continue;
		}
		if (c == '"' || c == '\\')
			str_addc(s, '\\');
		str_addc(s, *text);
	}
}

struct span core_fault(struct arena *a, int code, const char *message, const char *description)
{
	struct str s;

	str_init(&s, a, (size_t)64 * 1024);
	str_addf(&s, "{\"fault\":{\"code\":%d, \"message\":\"", code);
	add_escaped(&s, message);
	str_add(&s, "\", \"description\":\"");
	add_escaped(&s, description);
	str_add(&s, "\"}}");
	return (struct span){ s.ptr, s.len };
}

static void answer(
	int status, const char *type, struct span body, const char *reason, struct verdict *ret)
{
	ret->kind = VERDICT_ANSWER;
	ret->status = status;
	ret->content_type = type;
	ret->body = body;
	ret->reason = reason;
}

void fault_describe(
	struct arena *a, int code, const char *description, const char *reason, struct verdict *ret)
{
	const struct fault *f = fault_find(code);

	if (!f)
		abort(); /* codes are constants of ours */
	description = description ? description : f->description;
	ret->fault_code = description ? code : 0;
	if (description)
		answer(f->status, "application/json", core_fault(a, code, f->message, description),
			reason, ret);
	else
		fault_text(f->status, f->message, reason, ret);
}

void fault_answer(struct arena *a, int code, const char *reason, struct verdict *ret)
{
	fault_describe(a, code, NULL, reason, ret);
}

void fault_negotiate(struct arena *a, struct span accept, struct verdict *v)
{
	const struct fault *f = fault_find(v->status);

	/* An example has no reason. */
	if (f && !f->description && v->fault_code == 0 && v->reason &&
		accept_names(accept, "application/json"))
		answer(v->status, "application/json",
			core_fault(a, f->code, f->message, utf8_repair(a, v->body.at)), v->reason,
			v);
}

void fault_opaque_scope(struct arena *a, struct verdict *ret)
{
	fault_describe(a, 900910,
		"The access token does not allow you to access the requested resource. "
		"Unclassified Authentication Failure",
		"scope", ret);
}

void fault_text(int status, const char *body, const char *reason, struct verdict *ret)
{
	answer(status, "text/plain", (struct span){ body, strlen(body) }, reason, ret);
}

void fault_no_endpoint(struct verdict *ret)
{
	static const char production[] =
		"{\"ERROR_CODE\":\"900901\", \"ERROR_MESSAGE\":\"Production key offered to the API "
		"with no production endpoint\"}";
	static const char sandbox[] =
		"{\"ERROR_CODE\":\"900901\", \"ERROR_MESSAGE\":\"Sandbox key offered to the API "
		"with no sandbox endpoint\"}";
	const char *body = ret->sandbox ? sandbox : production;

	ret->fault_code = 900901;
	answer(403, "application/json", (struct span){ body, strlen(body) },
		"no endpoint for the key type", ret);
}

void fault_body(struct arena *a, int code, const char *errors, struct verdict *ret)
{
	ret->fault_code = code;
	answer(code, "application/json",
		core_fault(a, code, code == 400 ? "Bad Request" : "Bad Response", errors),
		"body not valid", ret);
}
