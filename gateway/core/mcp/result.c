/* Writes the JSON-RPC responses of an MCP endpoint. For a tool call, it converts the operation's
 * HTTP response (the outcome) into a tool result. The texts of failures are read by a language
 * model, so they include advice on what to do next. */
#include "gateway/core/mcp/result.h"

#include "gateway/core/fault.h"
#include "gateway/core/mcp/text.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/hash.h"
#include "lib/json/json.h"

#define CACHE_TTL_MS "60000" /* short, because a rollout may change the list of tools */

enum {
	/* A result contains the body twice: as JSON, and as escaped text. */
	MAX_BYTES = 8 * MCP_MAX_RESULT_BYTES,
	MAX_ERROR_BYTES = 4096, /* how much of a backend's error response is quoted */
	ENVELOPE_BYTES = 320,
};

/* Begins a JSON-RPC response in s, and reserves room for n more bytes. */
static void envelope_begin(struct str *s, struct arena *a, const struct mcp_exchange *x, size_t n)
{
	str_init(s, a, MAX_BYTES);
	str_reserve(s, n + ENVELOPE_BYTES);
	str_add(s, "{\"jsonrpc\":\"2.0\",");
	if (!x->message.id)
		return;
	str_add(s, "\"id\":");
	str_add_value(s, x->message.id);
	str_addc(s, ',');
}

static void server_info_add(struct str *s, const struct contract_api *api)
{
	str_add(s, "{\"name\":");
	json_add_quoted(s, span_of(api->title));
	str_add(s, ",\"version\":");
	json_add_quoted(s, span_of(api->version));
	str_addc(s, '}');
}

static struct span result_end(struct str *s, const struct mcp_exchange *x)
{
	if (!x->message.is_legacy) {
		str_add(s, ",\"resultType\":\"complete\",\"_meta\":{\"" MCP_META "serverInfo\":");
		server_info_add(s, x->api);
		str_addc(s, '}');
	}
	str_add(s, "}}");
	return (struct span){ s->ptr, s->len };
}

/* ---- methods ---- */

static void tools_add(struct str *s, const struct mcp_exchange *x)
{
	const struct contract_mcp *mcp = x->api->mcp;
	const char *comma = "";

	str_add(s, "\"tools\":[");
	for (size_t i = 0; i < mcp->n_tools; i++)
		if (x->listing.access[i] == MCP_ACCESS_ALLOWED) {
			str_add(s, comma);
			str_add(s, mcp->tools[i].definition);
			comma = ",";
		}
	str_addc(s, ']');
}

static void versions_add(struct str *s, const char *member)
{
	str_addf(s, "\"%s\":[\"%s\",\"%s\",\"%s\",\"%s\"]", member, MCP_VERSION,
		MCP_LEGACY_VERSIONS);
}

static void capabilities_add(struct str *s, const struct mcp_exchange *x)
{
	if (x->message.is_legacy) {
		str_add(s, "\"protocolVersion\":");
		json_add_quoted(s, x->message.version);
		str_add(s, ",\"serverInfo\":");
		server_info_add(s, x->api);
	} else {
		versions_add(s, "supportedVersions");
	}
	str_add(s, ",\"capabilities\":{\"tools\":{}}");
	if (x->api->mcp->instructions) {
		str_add(s, ",\"instructions\":");
		json_add_quoted(s, span_of(x->api->mcp->instructions));
	}
}

struct span mcp_result_of_method(struct arena *a, const struct mcp_exchange *x)
{
	struct str s;

	envelope_begin(&s, a, x, 0);
	str_add(&s, "\"result\":{");
	if (x->message.method == MCP_LIST)
		tools_add(&s, x);
	else if (x->message.method != MCP_PING)
		capabilities_add(&s, x);
	if (!x->message.is_legacy)
		str_addf(&s, ",\"ttlMs\":" CACHE_TTL_MS ",\"cacheScope\":\"%s\"",
			x->listing.is_known ? "private" : "public");
	return result_end(&s, x);
}

/* ---- errors of the protocol ---- */

bool mcp_refusal_is_challenge(enum refusal_id refusal)
{
	return refusals[refusal].status == 401 || refusal == REFUSAL_SCOPE ||
	       refusal == REFUSAL_OPAQUE_SCOPE;
}

/* Returns the most specific text for a refusal. A refusal with its own body does not use the
 * description of its fault code. */
static const char *refusal_text(enum refusal_id refusal)
{
	const struct refusal_row *row = &refusals[refusal];
	const struct fault *f = fault_find(row->code);

	if (row->description)
		return row->description;
	return f->description && !row->body ? f->description : f->message;
}

/* Writes a JSON-RPC error, and returns the HTTP status. A refusal uses its fault code, which is
 * outside the range that JSON-RPC reserves. */
static int error_write(struct arena *a, const struct mcp_exchange *x, const struct mcp_outcome *o,
	struct span *ret)
{
	struct mcp_error e = x->message.error;
	struct str s;

	if (e.code == 0)
		e = (struct mcp_error){ refusals[o->refusal].code, refusal_text(o->refusal) };
	envelope_begin(&s, a, x, 0);
	str_addf(&s, "\"error\":{\"code\":%d,\"message\":", e.code);
	json_add_quoted(&s, span_of(e.text));
	if (e.code == MCP_UNSUPPORTED_VERSION) {
		str_add(&s, ",\"data\":{");
		versions_add(&s, "supported");
		str_add(&s, ",\"requested\":");
		json_add_quoted(&s, x->message.version);
		str_addc(&s, '}');
	}
	str_add(&s, "}}");
	*ret = (struct span){ s.ptr, s.len };
	/* Older clients read errors only from a 200 response, and take 404 for a lost session. */
	if (x->message.is_legacy &&
		(e.code == MCP_METHOD_NOT_FOUND || e.code == MCP_INVALID_PARAMS))
		return 200;
	return o->status;
}

/* ---- failed calls ---- */

/* Returns the place by which request validation refers to the argument. */
static const char *argument_place(struct arena *a, const struct mcp_argument *arg)
{
	if (arg->in == PARAMETER_IN_BODY)
		return "";
	if (arg->in == PARAMETER_IN_FORM)
		return arena_printf(a, "/%s", arg->name);
	return arena_printf(a, "%s %s", parameter_in_names[arg->in], arg->name);
}

/* Appends a violation's place, translated from the request ("query seats", or a pointer into the
 * body) to the key of the tool's argument. */
static void place_add(struct str *s, const struct mcp_tool *tool, const char *place)
{
	for (size_t i = 0; i < tool->n_arguments; i++) {
		const struct mcp_argument *arg = &tool->arguments[i];
		const char *prefix = argument_place(s->arena, arg);
		const size_t n = strlen(prefix);

		if (str_starts(place, prefix) && (place[n] == '\0' || place[n] == '/')) {
			str_addf(s, "%s%s", arg->key, place + n);
			return;
		}
	}
	str_add(s, *place ? place : "arguments");
}

static void violations_describe(
	struct str *s, const struct mcp_tool *tool, const struct violations *list)
{
	str_add(s, "Invalid arguments. Correct them and call the tool again.");
	for (size_t i = 0; i < list->n; i++) {
		str_add(s, "\n- ");
		place_add(s, tool, list->at[i].place);
		str_addf(s, ": %s", list->at[i].text);
	}
}

static const char *status_advice(int status, enum refusal_id refusal, bool is_read_only)
{
	if (refusal == REFUSAL_RESPONSE_INVALID)
		return is_read_only
			       ? "The response violates the API's document. Do not repeat the call."
			       : "The response violates the API's document. The call may have taken effect: do not repeat it.";
	if (status == 401 || status == 403)
		return "The caller is not allowed to do this. Do not repeat the call.";
	if (status == 404 || status == 410)
		return "Check the identifiers in the arguments.";
	if (status == 413 || status == 414)
		return "Call the tool again with shorter arguments.";
	if (status == 429)
		return "Wait before the next call.";
	if (status >= 500)
		return is_read_only ? "The arguments are not the cause. Try again later."
				    : "Check whether the call took effect before you repeat it.";
	return status >= 400 ? "Correct the arguments and call the tool again."
			     : "The tool does not follow redirects.";
}

static void status_describe(struct str *s, const struct mcp_tool *tool, const struct mcp_outcome *o)
{
	const size_t n = o->body.n < MAX_ERROR_BYTES ? o->body.n : MAX_ERROR_BYTES;

	str_addf(s, "The call failed with HTTP status %d. %s", o->status,
		status_advice(o->status, o->refusal, tool->operation->method == METHOD_GET));
	if (o->retry_after.n > 0)
		str_addf(s, "\nRetry-After: %.*s", (int)o->retry_after.n, o->retry_after.at);
	if (o->location.n > 0)
		str_addf(s, "\nLocation: %.*s", (int)o->location.n, o->location.at);
	if (n > 0)
		str_addf(s, "\n%.*s", (int)n, o->body.at);
}

/* Explains why the body of a successful response cannot be returned. */
static void body_describe(struct str *s, const struct mcp_exchange *x, const struct mcp_outcome *o)
{
	const bool is_read_only = x->tool->operation->method == METHOD_GET;

	str_addf(s, "The API responded with HTTP status %d, but ", o->status);
	if (o->state == MCP_BODY_TOO_LARGE)
		str_addf(s, "the response is larger than %u bytes.%s",
			x->api->mcp->max_result_bytes,
			is_read_only
				? " Narrow the call: use a filter, fewer fields or a smaller page."
				: "");
	else if (o->state == MCP_BODY_STREAM)
		str_add(s, "the response is a stream of events, which a tool cannot return.");
	else if (o->state == MCP_BODY_BROKEN)
		str_add(s, "the response ended early.");
	else if (o->state == MCP_BODY_NO_MEMORY)
		str_add(s, "the gateway has no room for the response now.");
	else if (x->tool->output != MCP_OUTPUT_ANY)
		str_add(s, "the response is not the JSON that its document describes.");
	else
		str_add(s, "the response is neither text, an image nor audio.");
	if (!is_read_only)
		str_add(s, " The call has taken effect: do not repeat it.");
}

static void failure_add(struct str *s, const struct mcp_exchange *x, const struct mcp_outcome *o)
{
	struct str text;

	str_init(&text, s->arena, MCP_MAX_RESULT_BYTES);
	if (refusals[o->refusal].status == 400 && o->violations->n > 0)
		violations_describe(&text, x->tool, o->violations);
	else if (o->status / 100 != 2)
		status_describe(&text, x->tool, o);
	else
		body_describe(&text, x, o);
	str_add(s, "\"isError\":true,\"content\":[{\"type\":\"text\",\"text\":");
	json_add_quoted(s, (struct span){ text.ptr, text.len });
	str_add(s, "}]");
}

/* ---- successful calls ---- */

/* Appends an image or audio body in base64. Returns false for any other media type. */
static bool media_add(struct str *s, const struct mcp_outcome *o)
{
	const struct span type = span_trim(span_before(o->type, ';'));
	const bool is_image = span_starts_nocase(type, "image/");

	if ((!is_image && !span_starts_nocase(type, "audio/")) || !span_is_printable(type))
		return false;
	str_addf(s, "\"content\":[{\"type\":\"%s\",\"mimeType\":", is_image ? "image" : "audio");
	json_add_quoted(s, type);
	str_addf(s, ",\"data\":\"%s\"}]", base64_encode(s->arena, o->body.at, o->body.n));
	return true;
}

static void text_add(struct str *s, struct span text)
{
	str_add(s, "\"content\":[{\"type\":\"text\",\"text\":");
	json_add_quoted(s, text);
	str_add(s, "}]");
}

/* Appends the body as the result's content. Returns false if a result cannot represent it. */
static bool content_add(struct str *s, const struct mcp_tool *tool, const struct mcp_outcome *o)
{
	const bool has_bom = o->body.n >= 3 && memcmp(o->body.at, "\xef\xbb\xbf", 3) == 0;
	const struct span body = has_bom ? span_from(o->body, 3) : o->body;
	struct err ignored;
	struct value v;

	/* structuredContent must be an object, so other JSON can only go inside {"result": ...}. */
	if (value_parse(s->arena, o->body, &v, &ignored) &&
		(v.type == VALUE_OBJECT || tool->output == MCP_OUTPUT_WRAPPED)) {
		const bool wraps = tool->output == MCP_OUTPUT_WRAPPED;

		text_add(s, body);
		str_add(s,
			wraps ? ",\"structuredContent\":{\"result\":" : ",\"structuredContent\":");
		str_add_span(s, body);
		str_add(s, wraps ? "}" : "");
		return true;
	}
	/* A tool with an output schema must return structured content. */
	if (tool->output != MCP_OUTPUT_ANY)
		return false;
	if (body.n == 0) {
		text_add(s, span_of(arena_printf(s->arena, "Done (HTTP status %d).%s%.*s",
				    o->status, o->location.n > 0 ? " Location: " : "",
				    (int)o->location.n, o->location.at)));
		return true;
	}
	if (utf8_ok(body.at, body.n) && !memchr(body.at, '\0', body.n)) {
		text_add(s, body);
		return true;
	}
	return media_add(s, o);
}

int mcp_result_of_outcome(struct arena *a, const struct mcp_exchange *x,
	const struct mcp_outcome *o, struct span *ret)
{
	struct mcp_outcome printable = *o;
	struct str s;

	if (!x->tool || mcp_refusal_is_challenge(o->refusal))
		return error_write(a, x, o, ret);
	if (o->location.n == 0 || !span_is_printable(o->location))
		printable.location = span_of("");
	/* Reserve room for two copies of the body, and for escapes. */
	envelope_begin(&s, a, x, 2 * o->body.n + o->body.n / 4);
	str_add(&s, "\"result\":{");
	/* Append the content of a complete 2xx response if possible, and otherwise an error. */
	if (o->status / 100 != 2 || o->state != MCP_BODY_COMPLETE ||
		!content_add(&s, x->tool, &printable))
		failure_add(&s, x, &printable);
	*ret = result_end(&s, x);
	return 200;
}
