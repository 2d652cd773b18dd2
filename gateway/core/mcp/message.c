/* Parses and checks a JSON-RPC message of the Model Context Protocol (MCP). In the current protocol
 * version, each message carries its version, and repeats its method in an HTTP header. The older
 * ("legacy") versions negotiate once, with `initialize`. */
#include "gateway/core/mcp/message.h"

#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/hash.h"

#define BASE64_OPEN "=?base64?"
#define BASE64_CLOSE "?="

enum {
	MAX_ID_BYTES = 1024,
};

static const char *const legacy_versions[] = { MCP_LEGACY_VERSIONS };

static const struct {
	const char *name;
	enum mcp_method method;
	bool is_legacy;	 /* the method exists in the legacy versions */
	bool is_current; /* the method exists in MCP_VERSION */
} methods[] = {
	{ "tools/call", MCP_CALL, true, true },
	{ "tools/list", MCP_LIST, true, true },
	{ "server/discover", MCP_DISCOVER, false, true },
	{ "initialize", MCP_INITIALIZE, true, false },
	{ "ping", MCP_PING, true, false },
};

static bool spans_eq(struct span x, struct span y)
{
	return x.n == y.n && (x.n == 0 || memcmp(x.at, y.at, x.n) == 0);
}

const struct value *mcp_member(const struct value *v, const char *name)
{
	const struct span wanted = span_of(name);

	for (size_t i = 0; v && v->type == VALUE_OBJECT && i < v->n; i++)
		if (spans_eq(value_span(&v->members[i].name), wanted))
			return &v->members[i].value;
	return NULL;
}

static bool value_has_type(const struct value *v, enum value_type type)
{
	return v && v->type == type;
}

static bool message_refuse(struct mcp_message *m, enum mcp_error_code code, const char *text)
{
	m->error = (struct mcp_error){ code, text };
	return false;
}

static bool version_is_legacy(struct span version)
{
	for (size_t i = 0; i < ARRAY_LEN(legacy_versions); i++)
		if (span_is(version, legacy_versions[i]))
			return true;
	return false;
}

/* ---- JSON-RPC ---- */

static bool body_parse(struct arena *a, struct span body, struct value *root, struct mcp_message *m)
{
	struct err err;

	if (body.n > MCP_MAX_MESSAGE_BYTES)
		return message_refuse(m, MCP_INVALID_REQUEST, "The message is too large");
	while (body.n > 0 && *body.at != '\0' && strchr(" \t\r\n", *body.at))
		body = span_from(body, 1);
	if (body.n > 0 && *body.at == '[')
		return message_refuse(m, MCP_INVALID_REQUEST,
			"Batches are not supported: send one message in each request");
	return value_parse(a, body, root, &err) ||
	       message_refuse(m, MCP_PARSE_ERROR, arena_printf(a, "The message %s", err.msg));
}

static bool id_is_valid(const struct value *id)
{
	const bool is_integer = id->type == VALUE_NUMBER && id->is_plain;

	return id->n <= MAX_ID_BYTES && (id->type == VALUE_STRING || is_integer);
}

static bool envelope_read(const struct value *root, struct mcp_message *m)
{
	const struct value *id = mcp_member(root, "id");
	const struct value *jsonrpc = mcp_member(root, "jsonrpc");
	const struct value *params = mcp_member(root, "params");

	if (id && !id_is_valid(id))
		return message_refuse(
			m, MCP_INVALID_REQUEST, "id must be an integer or a short string");
	m->id = id;
	if (!value_has_type(jsonrpc, VALUE_STRING) || !span_is(value_span(jsonrpc), "2.0") ||
		!value_has_type(mcp_member(root, "method"), VALUE_STRING))
		return message_refuse(m, MCP_INVALID_REQUEST,
			"The message must be an object with \"jsonrpc\": \"2.0\" and a method");
	return !params || params->type == VALUE_OBJECT ||
	       message_refuse(m, MCP_INVALID_PARAMS, "params must be an object");
}

/* ---- version 2026-07-28 ---- */

/* Returns whether the Mcp-Name header equals the name. The header may be encoded as
 * "=?base64?...?=". */
static bool name_header_matches(struct arena *a, struct span header, struct span name)
{
	const size_t open = strlen(BASE64_OPEN);
	const size_t close = strlen(BASE64_CLOSE);

	if (header.at && header.n >= open + close && memcmp(header.at, BASE64_OPEN, open) == 0 &&
		memcmp(header.at + header.n - close, BASE64_CLOSE, close) == 0)
		header.at = base64_decode(a, header.at + open, header.n - open - close, &header.n);
	return header.at && spans_eq(header, name);
}

static bool version_read(
	const struct mcp_headers *h, const struct value *meta, struct mcp_message *m)
{
	const struct value *version = mcp_member(meta, MCP_META "protocolVersion");

	if (!value_has_type(version, VALUE_STRING) ||
		!value_has_type(mcp_member(meta, MCP_META "clientCapabilities"), VALUE_OBJECT))
		return message_refuse(m, MCP_INVALID_PARAMS,
			"params._meta must have " MCP_META "protocolVersion and " MCP_META
			"clientCapabilities");
	m->version = value_span(version);
	if (!h->version.at || !spans_eq(h->version, m->version))
		return message_refuse(m, MCP_HEADER_MISMATCH,
			"The header MCP-Protocol-Version must equal the version in params._meta");
	return span_is(m->version, MCP_VERSION) ||
	       message_refuse(m, MCP_UNSUPPORTED_VERSION, "Unsupported protocol version");
}

/* ---- methods ---- */

static bool method_read(struct span name, struct mcp_message *m)
{
	for (size_t i = 0; i < ARRAY_LEN(methods); i++)
		if (span_is(name, methods[i].name) &&
			(m->is_legacy ? methods[i].is_legacy : methods[i].is_current)) {
			m->method = methods[i].method;
			return true;
		}
	return message_refuse(
		m, MCP_METHOD_NOT_FOUND, "Method not found: this server has only tools");
}

static bool call_read(struct arena *a, const struct mcp_headers *h, const struct value *params,
	struct mcp_message *m)
{
	const struct value *name = mcp_member(params, "name");
	const struct value *arguments = mcp_member(params, "arguments");

	if (!value_has_type(name, VALUE_STRING))
		return message_refuse(m, MCP_INVALID_PARAMS, "params.name must be a string");
	m->tool = value_span(name);
	/* Only legacy clients may omit Mcp-Name. */
	if ((h->name.at || !m->is_legacy) && !name_header_matches(a, h->name, m->tool))
		return message_refuse(
			m, MCP_HEADER_MISMATCH, "The header Mcp-Name must equal params.name");
	if (!arguments || arguments->type == VALUE_NULL)
		return true;
	m->arguments = arguments;
	return arguments->type == VALUE_OBJECT ||
	       message_refuse(m, MCP_INVALID_PARAMS, "params.arguments must be an object");
}

static bool params_read(struct arena *a, const struct mcp_headers *h, const struct value *params,
	struct mcp_message *m)
{
	const struct value *cursor;

	if (m->method == MCP_CALL)
		return call_read(a, h, params, m);
	if (m->method == MCP_INITIALIZE) {
		const struct value *wanted = mcp_member(params, "protocolVersion");
		const bool is_supported = value_has_type(wanted, VALUE_STRING) &&
					  version_is_legacy(value_span(wanted));

		m->version = is_supported ? value_span(wanted) : span_of(legacy_versions[0]);
	}
	if (m->method != MCP_LIST)
		return true;
	cursor = mcp_member(params, "cursor");
	return !cursor || cursor->type == VALUE_NULL ||
	       message_refuse(m, MCP_INVALID_PARAMS, "Invalid cursor: the list has one page");
}

/* Returns whether neither the body nor the version header points to the current protocol. */
static bool message_is_legacy(
	const struct mcp_headers *headers, const struct value *meta, struct span method)
{
	if (mcp_member(meta, MCP_META "protocolVersion") || span_is(method, "server/discover"))
		return false;
	if (!headers->version.at || version_is_legacy(headers->version))
		return true;
	/* `initialize` negotiates the version, so its header may name an unknown one. */
	return span_is(method, "initialize") && !span_is(headers->version, MCP_VERSION);
}

bool mcp_message_read(struct arena *a, const struct mcp_headers *headers, struct span body,
	struct mcp_message *ret)
{
	const struct value *params;
	const struct value *meta;
	struct span method;
	struct value root;

	*ret = (struct mcp_message){ 0 };
	if (!body_parse(a, body, &root, ret) || !envelope_read(&root, ret))
		return false;
	/* A message without an id is a notification, which needs no further checks. */
	if (!ret->id)
		return true;
	method = value_span(mcp_member(&root, "method"));
	params = mcp_member(&root, "params");
	meta = mcp_member(params, "_meta");
	ret->is_legacy = message_is_legacy(headers, meta, method);
	if (!ret->is_legacy && !version_read(headers, meta, ret))
		return false;
	/* Older protocol versions may omit Mcp-Method. If it is sent, it must still match the body,
	 * because a proxy may have routed by it. */
	if (headers->method.at ? !spans_eq(headers->method, method) : !ret->is_legacy)
		return message_refuse(
			ret, MCP_HEADER_MISMATCH, "The header Mcp-Method must equal the method");
	return method_read(method, ret) && params_read(a, headers, params, ret);
}
