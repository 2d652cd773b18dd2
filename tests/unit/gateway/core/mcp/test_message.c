#include "gateway/core/mcp/message.h"
#include "lib/base/arena.h"
#include "tests/support/gateway/gateway.h"
#include "tests/support/unit.h"

#define META_OF(version)                                                                           \
	"'_meta':{'" MCP_META "protocolVersion':'" version "','" MCP_META "clientCapabilities':{}}"
#define META META_OF(MCP_VERSION)
#define REQUEST(method, params)                                                                    \
	"{'jsonrpc':'2.0','id':1,'method':'" method "','params':{" params "}}"

static struct span header_of(const char *text)
{
	return text ? span_of(text) : (struct span){ 0 };
}

static struct mcp_message message_of(struct arena *a, const char *version, const char *method,
	const char *name, const char *body)
{
	const struct mcp_headers headers = { header_of(version), header_of(method),
		header_of(name) };
	char *text = arena_dup(a, body);
	struct mcp_message m;
	bool ok;

	for (char *c = strchr(text, '\''); c; c = strchr(c, '\''))
		*c = '"';
	ok = mcp_message_read(a, &headers, span_of(text), &m);
	assert_true(ok == (m.error.code == 0));
	return m;
}

static void each_message_gets_its_error(void **state)
{
	static const struct {
		const char *version, *method, *name, *body;
		int code;
	} rows[] = {
		{ MCP_VERSION, "tools/list", NULL, REQUEST("tools/list", META), 0 },
		{ MCP_VERSION, "tools/call", "a", REQUEST("tools/call", "'name':'a'," META), 0 },
		{ MCP_VERSION, "tools/call",
			"=?base64?YQ==?=", REQUEST("tools/call", "'name':'a'," META), 0 },
		{ NULL, NULL, NULL, REQUEST("tools/call", "'name':'a','arguments':null"), 0 },
		{ NULL, NULL, NULL, "", MCP_PARSE_ERROR },
		{ NULL, NULL, NULL, "{'id':1,'id':2}", MCP_PARSE_ERROR },
		{ NULL, NULL, NULL, " \n[" REQUEST("ping", "") "]", MCP_INVALID_REQUEST },
		{ NULL, NULL, NULL, "5", MCP_INVALID_REQUEST },
		{ NULL, NULL, NULL, "{'jsonrpc':'1.0','id':1,'method':'ping'}",
			MCP_INVALID_REQUEST },
		{ NULL, NULL, NULL, "{'jsonrpc':'2.0','id':null,'method':'ping'}",
			MCP_INVALID_REQUEST },
		{ NULL, NULL, NULL, "{'jsonrpc':'2.0','id':1.5,'method':'ping'}",
			MCP_INVALID_REQUEST },
		{ NULL, NULL, NULL, "{'jsonrpc':'2.0','id':1,'result':{}}", MCP_INVALID_REQUEST },
		{ NULL, NULL, NULL, REQUEST("server/discover", ""), MCP_INVALID_PARAMS },
		{ NULL, NULL, NULL, REQUEST("tools/call", "'name':1"), MCP_INVALID_PARAMS },
		{ NULL, NULL, NULL, REQUEST("tools/call", "'name':'a','arguments':[]"),
			MCP_INVALID_PARAMS },
		{ NULL, NULL, NULL, REQUEST("tools/list", "'cursor':'2'"), MCP_INVALID_PARAMS },
		{ MCP_VERSION, "tools/list", NULL, REQUEST("tools/list", ""), MCP_INVALID_PARAMS },
		{ NULL, "tools/list", NULL, REQUEST("tools/list", META), MCP_HEADER_MISMATCH },
		{ "2025-11-25", "tools/list", NULL, REQUEST("tools/list", META),
			MCP_HEADER_MISMATCH },
		{ MCP_VERSION, NULL, NULL, REQUEST("tools/list", META), MCP_HEADER_MISMATCH },
		{ MCP_VERSION, "Tools/List", NULL, REQUEST("tools/list", META),
			MCP_HEADER_MISMATCH },
		{ MCP_VERSION, "tools/call", NULL, REQUEST("tools/call", "'name':''," META),
			MCP_HEADER_MISMATCH },
		{ MCP_VERSION, "tools/call", "=?base64?*?=",
			REQUEST("tools/call", "'name':'a'," META), MCP_HEADER_MISMATCH },
		{ "2025-11-25", NULL, "b", REQUEST("tools/call", "'name':'a'"),
			MCP_HEADER_MISMATCH },
		{ "2099-01-01", "tools/list", NULL, REQUEST("tools/list", META_OF("2099-01-01")),
			MCP_UNSUPPORTED_VERSION },
		{ MCP_VERSION, "ping", NULL, REQUEST("ping", META), MCP_METHOD_NOT_FOUND },
		{ MCP_VERSION, "initialize", NULL, REQUEST("initialize", META),
			MCP_METHOD_NOT_FOUND },
	};

	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		const int code = message_of(
			*state, rows[i].version, rows[i].method, rows[i].name, rows[i].body)
					 .error.code;

		if (code != rows[i].code)
			fail_msg("row %zu: %d, expected %d", i, code, rows[i].code);
	}
}

static void initialize_agrees_on_a_version_that_both_know(void **state)
{
	struct mcp_message m = message_of(
		*state, NULL, NULL, NULL, REQUEST("initialize", "'protocolVersion':'2025-06-18'"));

	assert_true(m.is_legacy && span_is(m.version, "2025-06-18"));
	m = message_of(
		*state, NULL, NULL, NULL, REQUEST("initialize", "'protocolVersion':'2024-11-05'"));
	assert_true(span_is(m.version, "2025-11-25"));
}

static void a_huge_or_deep_message_is_refused(void **state)
{
	char *text = arena_alloc(*state, MCP_MAX_MESSAGE_BYTES + 2);

	memset(text, '[', MCP_MAX_MESSAGE_BYTES);
	memcpy(text, (const char[]){ '{', '"', '"', ':' }, 4);
	assert_non_null(
		strstr(message_of(*state, NULL, NULL, NULL, text).error.text, "nested deeper"));
	text[MCP_MAX_MESSAGE_BYTES] = '[';
	assert_non_null(strstr(message_of(*state, NULL, NULL, NULL, text).error.text, "too large"));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		WITH_ARENA(each_message_gets_its_error),
		WITH_ARENA(initialize_agrees_on_a_version_that_both_know),
		WITH_ARENA(a_huge_or_deep_message_is_refused),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
