#include "compiler/bundle.h"

#include <stdlib.h>
#include <string.h>

#include "compiler/conf.h"
#include "compiler/toolkit.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/gzip.h"
#include "lib/base/hash.h"
#include "lib/base/span.h"
#include "lib/base/str.h"
#include "lib/yaml/yaml.h"

/* Every gzip stream begins with these characters when it is encoded in base64. */
#define GZIP_IN_BASE64 "H4sI"

enum {
	STAGE_MAX_PLAIN = 16 * 1024, /* a longer stage is compressed */
	OPERATION_DEPTH = 3,	     /* the depth of the members of paths.PATH.METHOD */
};

struct writer {
	struct str out;
	const struct yaml_lines *lines;
	bool has_query; /* the document is OpenAPI 3.2, which has the QUERY method */
};

static bool word_is_among(const char *word, const char *const *words)
{
	for (; *words; words++)
		if (str_eq(word, *words))
			return true;
	return false;
}

/* Returns whether the key's value is data, in which every member and the order may matter. Doubtful
 * keys count as data, which at worst causes an unnecessary image build. */
static bool key_holds_data(const char *parent, const char *key)
{
	static const char *const keys[] = { "example", "examples", "enum", "const", "scopes",
		"mapping", NULL };

	return word_is_among(key, keys) || (str_starts(key, "x-") && !str_eq(key, "x-apim-tool")) ||
	       (str_eq(key, "default") && !str_eq(parent, "responses"));
}

/* Returns whether a member is only documentation. Top-level members have depth 0. */
static bool member_is_prose(
	const struct writer *w, const char *parent, int depth, const struct json *m)
{
	static const char *const methods[] = { "get", "put", "post", "delete", "options", "head",
		"patch", "trace", NULL };
	const char *key = json_key(m);
	bool is_in_operation;

	if (depth == 1 && str_eq(parent, "info"))
		return !str_eq(key, "title") && !str_eq(key, "version") && !str_starts(key, "x-");
	is_in_operation =
		depth == OPERATION_DEPTH &&
		(word_is_among(parent, methods) || (w->has_query && str_eq(parent, "query")));
	/* tags and externalDocs are documentation at the root and in an operation. Their form is
	 * checked, because another object's member may have the same name and depth. */
	if ((depth == 0 || is_in_operation) && (str_eq(key, "tags") || str_eq(key, "externalDocs")))
		return depth == 0 || json_is_array(m) || json_get_str(m, "url");
	return json_is_str(m) && (str_eq(key, "description") || str_eq(key, "summary"));
}

/* Writes UTF-8 text as a JSON string. Also escapes the characters that YAML refuses or reads as
 * line breaks. */
static void string_write(struct str *out, const char *text)
{
	str_addc(out, '"');
	for (const unsigned char *c = (const unsigned char *)text; *c; c++) {
		if (*c < 0x20 || *c == 0x7f) {
			str_addf(out, "\\u%04x", *c);
		} else if (*c == '"' || *c == '\\') {
			str_addf(out, "\\%c", *c);
		} else if (c[0] == 0xc2 && c[1] >= 0x80 && c[1] < 0xa0) {
			/* These two bytes encode a control character from U+0080 to U+009F. */
			str_addf(out, "\\u%04x", *++c);
		} else if (c[0] == 0xe2 && c[1] == 0x80 && (c[2] == 0xa8 || c[2] == 0xa9)) {
			str_add(out, c[2] == 0xa8 ? "\\u2028" : "\\u2029");
			c += 2;
		} else if (c[0] == 0xef && c[1] == 0xbf && c[2] >= 0xbe) {
			str_add(out, c[2] == 0xbe ? "\\ufffe" : "\\uffff");
			c += 2;
		} else {
			str_addc(out, (char)*c);
		}
	}
	str_addc(out, '"');
}

static int members_compare(const void *x, const void *y)
{
	return strcmp(
		json_key(*(const struct json *const *)x), json_key(*(const struct json *const *)y));
}

static void value_write(
	struct writer *w, const struct json *v, const char *key, int depth, bool is_data);

/* Writes the object v, which is the value of `key`. Unless it is data (see key_holds_data), its
 * documentation is dropped and its members are sorted. */
static void object_write(
	struct writer *w, const struct json *v, const char *key, int depth, bool is_data)
{
	struct vec members = { 0 };
	size_t n = 0;

	json_foreach (m, v)
		if (is_data || !member_is_prose(w, key, depth, m))
			vec_add(w->out.arena, &members, (void *)(uintptr_t)m);
	if (!is_data && members.n > 1)
		qsort(members.at, members.n, sizeof(void *), members_compare);
	str_addc(&w->out, '{');
	vec_foreach (const struct json *, m, &members) {
		str_add(&w->out, n++ > 0 ? "," : "");
		string_write(&w->out, json_key(m));
		str_addc(&w->out, ':');
		value_write(
			w, m, json_key(m), depth + 1, is_data || key_holds_data(key, json_key(m)));
	}
	str_addc(&w->out, '}');
}

/* Writes a value. Scalars keep their spelling, or `version: 1.10` would become 1.1. */
static void value_write(
	struct writer *w, const struct json *v, const char *key, int depth, bool is_data)
{
	if (json_is_object(v)) {
		object_write(w, v, key, depth, is_data);
	} else if (json_is_array(v)) {
		str_addc(&w->out, '[');
		json_foreach (m, v) {
			value_write(w, m, "", depth + 1, is_data);
			str_add(&w->out, json_next(m) ? "," : "");
		}
		str_addc(&w->out, ']');
	} else if (json_is_str(v)) {
		string_write(&w->out, json_str(v));
	} else {
		const char *written = json_is_null(v) ? "null" : yaml_written(w->lines, v);

		str_add(&w->out, written ? written : json_text(w->out.arena, v));
	}
}

/* Serializes a document as one line of JSON. Unless is_whole is set, documentation is dropped and
 * keys are sorted, so that editing either causes no image build. */
static char *document_write(
	struct arena *a, struct toolkit_document d, bool is_whole, struct err *err)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();
	struct writer w;

	if (!toolkit_parse(scratch, &d, err))
		return NULL;
	w.lines = d.lines;
	w.has_query = str_starts(span_of(json_get_str(d.root, "openapi")).at, "3.2");
	str_init(&w.out, scratch, TOOLKIT_MAX_DOCUMENT_BYTES);
	value_write(&w, d.root, "", 0, is_whole);
	return str_ok(&w.out, "the document as JSON", err) ? arena_dup(a, w.out.ptr) : NULL;
}

char *document_text(struct arena *a, const struct toolkit_document *d, struct err *err)
{
	return document_write(a, *d, true, err);
}

static int lines_compare(const void *x, const void *y)
{
	return strcmp(*(char *const *)x, *(char *const *)y);
}

char *bundle_text(struct arena *a, const struct toolkit_inputs *in, struct err *err)
{
	char **lines = arena_alloc(a, (in->n_documents + 1) * sizeof(*lines));
	struct json *scripts = json_object(a);
	struct str out;

	for (size_t i = 0; i < in->n_scripts; i++)
		json_set_str(a, scripts, in->scripts[i].name, in->scripts[i].text);
	for (size_t i = 0; i < in->n_documents; i++) {
		lines[i] = document_write(a, in->documents[i], false, err);
		if (!lines[i]) {
			err_wrap(err, "%s", in->documents[i].name);
			return NULL;
		}
	}
	qsort(lines, in->n_documents, sizeof(*lines), lines_compare);
	str_init(&out, a, BUNDLE_MAX_BYTES);
	str_addf(&out, "%s\n", json_canonical(a, scripts));
	for (size_t i = 0; i < in->n_documents; i++)
		str_addf(&out, "%s\n", lines[i]);
	return str_ok(&out, "the documents of one gateway", err) ? out.ptr : NULL;
}

static bool scripts_parse(
	struct arena *a, const char *line, struct toolkit_inputs *ret, struct err *err)
{
	const struct json *scripts = json_parse(a, line, strcspn(line, "\n"), err);
	struct toolkit_document *list = arena_alloc(a, (json_len(scripts) + 1) * sizeof(*list));
	bool ok = json_is_object(scripts);

	ret->scripts = list;
	ret->n_scripts = 0;
	json_foreach (m, scripts) {
		ok = ok && json_is_str(m);
		if (ok)
			list[ret->n_scripts++] = (struct toolkit_document){
				.name = json_key(m), .text = json_str(m), .n = strlen(json_str(m))
			};
	}
	return ok || err_set(err, ERR_INVALID, "line 1 is not an object of scripts");
}

bool bundle_read(struct arena *a, const char *text, struct toolkit_inputs *ret, struct err *err)
{
	struct toolkit_document *list = arena_alloc(a, TOOLKIT_MAX_DOCUMENTS * sizeof(*list));
	size_t n = 0;

	if (!scripts_parse(a, text, ret, err))
		return false;
	/* `end` is the newline of the previous line, so each document begins at end + 1. */
	for (const char *end = strchr(text, '\n'); end && end[1]; end = strchr(end + 1, '\n')) {
		if (n == TOOLKIT_MAX_DOCUMENTS)
			return err_set(err, ERR_LIMIT, "more than %zu documents", n);
		list[n] = (struct toolkit_document){ .name = arena_printf(a, "document %zu", n + 1),
			.text = end + 1,
			.n = strcspn(end + 1, "\n") };
		n++;
	}
	ret->documents = list;
	ret->n_documents = n;
	return n > 0 || err_set(err, ERR_INVALID, "no document follows line 1");
}

const char *stage_text(struct arena *a, const struct toolkit_inputs *in)
{
	struct json *conf = toolkit_conf_json(a, in);
	const char *text;
	size_t n;

	json_remove(conf, "scripts");
	text = json_text(a, conf);
	n = strlen(text);
	if (n <= STAGE_MAX_PLAIN)
		return text;
	text = gzip_pack(a, text, n, &n);
	return base64_encode(a, text, n);
}

const char *stage_largest_part(struct arena *a, const struct toolkit_inputs *in)
{
	static const struct {
		const char *key;
		const char *advice;
	} parts[] = {
		{ "certificates",
			"its certificates: remove some from spec.definition.endpointCertificates, or mount them at /etc/gateway/trust" },
		{ FIELD_DESCRIPTIONS,
			"the descriptions of its tools: shorten them, or disable tools in spec.operations" },
		{ "api", "its fields: remove rules from spec.operations, or shorten their lists" },
		{ "securities", "its Securities: replace their certificates by jwksURL" },
		{ "policies", "its RateLimitings: remove some, or their overrides" },
	};
	struct json *conf = toolkit_conf_json(a, in);
	size_t largest = 0;
	size_t largest_n = 0;

	/* Move the descriptions out of the API's fields to measure them separately. */
	json_set(
		a, conf, FIELD_DESCRIPTIONS, json_dup(a, json_get(in->fields, FIELD_DESCRIPTIONS)));
	json_remove(json_sub(a, conf, "api"), FIELD_DESCRIPTIONS);
	for (size_t i = 0; i < ARRAY_LEN(parts); i++) {
		const struct json *part = json_get(conf, parts[i].key);
		const char *text = part ? json_text(a, part) : "";
		size_t n;

		(void)gzip_pack(a, text, strlen(text), &n);
		if (n > largest_n) {
			largest = i;
			largest_n = n;
		}
	}
	return parts[largest].advice;
}

bool stage_read(
	struct arena *a, const char *text, size_t n, struct toolkit_inputs *ret, struct err *err)
{
	if (str_starts(text, GZIP_IN_BASE64)) {
		text = base64_decode(a, text, n, &n);
		if (!text)
			return err_set(err, ERR_INVALID, "is not valid base64");
	}
	/* gzip_unpack leaves uncompressed text unchanged. */
	return gzip_unpack(a, &text, &n, STAGE_MAX_BYTES, err) &&
	       toolkit_conf_read(a, text, n, ret, err);
}
