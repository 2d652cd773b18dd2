/* The JSON format of parameters, bodies, headers, examples and MCP tools. */
#include "gateway/core/contract/finish.h"
#include "gateway/core/contract/format_rows.h"
#include "gateway/core/http/header.h"
#include "gateway/core/http/header_rules.h"
#include "gateway/core/mcp/tool.h"
#include "gateway/core/mock.h"
#include "gateway/core/validate/body.h"
#include "gateway/core/validate/parameter.h"

static const char *const mcp_outputs[] = { NULL, "object", "wrapped" };

static bool text_is_header_value(const char *text)
{
	return header_value_is_exact(span_of(text));
}

/* clang-format off */
/* NOLINTBEGIN(bugprone-macro-parentheses,bugprone-sizeof-expression): arguments name members */
#define OF struct contract_parameter
static const struct row parameter_rows[] = {
	{ "name", ROW_TEXT, ONE(name), REQUIRED },
	{ "in", ROW_WORD, ONE(in), REQUIRED, WORDS(parameter_in_names, "a location") },
	{ "style", ROW_WORD, ONE(style), REQUIRED, WORDS(style_names, "a style") },
	{ "explode", ROW_FLAG, ONE(explode) },
	{ "required", ROW_FLAG, ONE(required) },
	{ "allowEmpty", ROW_FLAG, ONE(allows_empty) },
	{ "schema", ROW_INDEX, ONE(schema), INDEX(schemas, n_schemas, "schema") },
	{ "segment", ROW_NUMBER, ONE(segment), RANGE(0, CONTRACT_MAX_SEGMENTS) },
	{ "slot", ROW_NUMBER, ONE(slot), RANGE(0, CONTRACT_MAX_TEXT) },
	{ "parts", ROW_NUMBER, ONE(n_parts), RANGE(0, PARAMETERS_MAX_ADJACENT) },
	{ "part", ROW_NUMBER, ONE(part), RANGE(0, PARAMETERS_MAX_ADJACENT - 1) },
	{ "variant", ROW_NUMBER, ONE(variant), RANGE(0, CONTRACT_MAX_OPERATIONS) },
	{ 0 } };
const struct form parameter_form = { parameter_rows, sizeof(OF), parameter_finish };
#undef OF

#define OF struct contract_encoding
static const struct row encoding_rows[] = {
	{ "name", ROW_TEXT, ONE(name), REQUIRED },
	{ "style", ROW_WORD, ONE(style), WORDS(style_names, "a style") },
	{ "explode", ROW_FLAG, ONE(explode) },
	{ "allowEmpty", ROW_FLAG, ONE(allows_empty) },
	{ "contentType", ROW_TEXT, ONE(types) },
	{ 0 } };
static const struct form encoding_form = { encoding_rows, sizeof(OF), NULL };
#undef OF

#define OF struct contract_media
static const struct row media_rows[] = {
	{ "type", ROW_TEXT, ONE(type), REQUIRED,
		VALID(body_type_ok, "a media type in lower case, without parameters") },
	{ "parameters", ROW_TEXT, ONE(parameters) },
	{ "schema", ROW_INDEX, ONE(schema), INDEX(schemas, n_schemas, "schema") },
	{ "json", ROW_FLAG, ONE(is_json) },
	{ "encodings", ROW_OBJECT, LIST(encodings, n_encodings, MEDIA_MAX_ENCODINGS),
		.form = &encoding_form },
	{ 0 } };
static const struct form media_form = { media_rows, sizeof(OF), NULL };
#undef OF

#define OF struct contract_body
static const struct row request_rows[] = {
	{ "required", ROW_FLAG, ONE(required), REQUIRED },
	{ "types", ROW_OBJECT, LIST(types, n_types, BODY_MAX_TYPES), REQUIRED,
		.form = &media_form },
	{ 0 } };
const struct form request_form = { request_rows, sizeof(OF), NULL };
#undef OF

#define OF struct contract_body
static const struct row response_rows[] = {
	/* The status 0 means "default", and 4 means the range 4XX. */
	{ "status", ROW_NUMBER, ONE(status), REQUIRED, RANGE(0, 599) },
	{ "types", ROW_OBJECT, LIST(types, n_types, BODY_MAX_TYPES), REQUIRED,
		.form = &media_form },
	{ 0 } };
const struct form response_form = { response_rows, sizeof(OF), response_finish };
#undef OF

#define OF struct answer_header
static const struct row header_rows[] = {
	{ "name", ROW_TEXT, ONE(name), REQUIRED },
	{ "value", ROW_TEXT, ONE(value), REQUIRED },
	{ 0 } };
static const struct form header_form = { header_rows, sizeof(OF), NULL };
#undef OF

#define OF struct header_rules
static const struct row header_rules_rows[] = {
	{ "set", ROW_OBJECT, LIST(set, n_set, HEADER_RULES_MAX), .form = &header_form },
	{ "fromClaims", ROW_OBJECT, LIST(from_claims, n_from_claims, HEADER_RULES_MAX),
		.form = &header_form },
	{ "fromRequest", ROW_OBJECT, LIST(from_request, n_from_request, HEADER_RULES_MAX),
		.form = &header_form },
	{ "remove", ROW_TEXT, ALL(remove, HEADER_RULES_MAX) },
	{ "withheld", ROW_TEXT, ALL(withheld, HEADER_RULES_MAX_WITHHELD) },
	/* A locked name may come from set, fromClaims, fromRequest or remove. */
	{ "locked", ROW_TEXT, ALL(locked, 4 * (size_t)HEADER_RULES_MAX) },
	{ "locksService", ROW_FLAG, ONE(locks_service) },
	{ 0 } };
const struct form request_headers_form = { header_rules_rows, sizeof(OF),
	request_headers_finish };
const struct form response_headers_form = { header_rules_rows, sizeof(OF),
	response_headers_finish };
#undef OF

#define OF struct contract_example
static const struct row example_rows[] = {
	{ "status", ROW_NUMBER, ONE(status), REQUIRED, RANGE(2, 599) },
	{ "name", ROW_TEXT, ONE(name), REQUIRED },
	{ "type", ROW_TEXT, ONE(type), REQUIRED },
	{ "body", ROW_TEXT, ONE(body), REQUIRED, .max = MOCK_MAX_BYTES },
	{ "headers", ROW_OBJECT, LIST(headers, n_headers, MOCK_MAX_HEADERS), .form = &header_form },
	{ 0 } };
const struct form example_form = { example_rows, sizeof(OF), example_finish };
#undef OF

#define OF struct mcp_argument
static const struct row argument_rows[] = {
	{ "key", ROW_TEXT, ONE(key), REQUIRED, VALID(mcp_name_is_valid, "a plain name") },
	{ "name", ROW_TEXT, ONE(name), REQUIRED },
	{ "in", ROW_WORD, ONE(in), REQUIRED, WORDS(parameter_in_names, "a location") },
	{ "style", ROW_WORD, ONE(style), REQUIRED, WORDS(style_names, "a style") },
	{ "explode", ROW_FLAG, ONE(explode) },
	{ "required", ROW_FLAG, ONE(required) },
	{ "list", ROW_FLAG, ONE(takes_list) },
	{ "object", ROW_FLAG, ONE(takes_object) },
	{ 0 } };
static const struct form argument_form = { argument_rows, sizeof(OF), NULL };
#undef OF

#define OF struct mcp_tool
static const struct row tool_rows[] = {
	{ "name", ROW_TEXT, ONE(name), REQUIRED, VALID(mcp_name_is_valid, "a plain name") },
	{ "operation", ROW_TEXT, ONE(operation_id), REQUIRED },
	{ "template", ROW_TEXT, ONE(template), REQUIRED },
	{ "definition", ROW_TEXT, ONE(definition), REQUIRED, SHARED,
		.max = 2 * (int64_t)MCP_MAX_LIST_BYTES },
	{ "bodyType", ROW_TEXT, ONE(body_type), VALID(text_is_header_value, "a media type") },
	{ "accept", ROW_TEXT, ONE(accept), VALID(text_is_header_value, "a media type") },
	{ "lastSlash", ROW_FLAG, ONE(has_last_slash) },
	{ "encodings", ROW_OBJECT, LIST(encodings, n_encodings, MEDIA_MAX_ENCODINGS),
		.form = &encoding_form },
	{ "output", ROW_WORD, ONE(output), WORDS(mcp_outputs, "object or wrapped") },
	{ "arguments", ROW_OBJECT, LIST(arguments, n_arguments, MCP_MAX_ARGUMENTS),
		.form = &argument_form, SHARED },
	{ 0 } };
static const struct form tool_form = { tool_rows, sizeof(OF), NULL };
#undef OF

#define OF struct contract_mcp
static const struct row mcp_rows[] = {
	{ "path", ROW_TEXT, ONE(path), VALID(mcp_path_is_valid, "a plain path") },
	{ "instructions", ROW_TEXT, ONE(instructions) },
	{ "backend", ROW_FLAG, ONE(is_backend) },
	{ "maxResultBytes", ROW_NUMBER, ONE(max_result_bytes), REQUIRED,
		RANGE(MCP_MIN_RESULT_BYTES, MCP_MAX_RESULT_BYTES) },
	{ "tools", ROW_OBJECT, LIST(tools, n_tools, MCP_MAX_TOOLS), REQUIRED, .form = &tool_form },
	{ 0 } };
const struct form mcp_form = { mcp_rows, sizeof(OF), NULL };
#undef OF

/* NOLINTEND(bugprone-macro-parentheses,bugprone-sizeof-expression) */
/* clang-format on */
