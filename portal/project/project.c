#include "portal/project/project.h"

#include <string.h>

#include "lib/api/document/openapi.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/yaml/yaml.h"
#include "portal/project/archive.h"

#define API_FILE_PREFIX "Meta-information/api."
#define DOCUMENT_FILE_PREFIX "Meta-information/swagger."

/* ---- reading ---- */

static struct json *parse(struct arena *a, const char *file, const char *text, size_t n,
	struct yaml_lines **ret_lines, struct err *err)
{
	struct json *v;

	if (n > PROJECT_MAX_TEXT) {
		err_set(err, ERR_LIMIT,
			"%s: has %zu bytes, the limit is %d: move long descriptions out of it",
			file, n, PROJECT_MAX_TEXT);
		return NULL;
	}
	v = yaml_parse(a, text, n, ret_lines, err);
	if (!v) {
		(void)err_wrap(err, "%s", file);
		return NULL;
	}
	if (json_is_object(v))
		return v;
	err_set(err, ERR_INVALID, "%s: has type %s, expected a mapping such as \"name: value\"",
		file, json_type_name(v));
	return NULL;
}

/* Restores a scalar's original text, so that an unquoted `version: 1.10` does not become 1.1. */
static void keep_as_written(
	struct arena *a, struct json *object, const char *key, const struct yaml_lines *lines)
{
	const char *written = yaml_written(lines, json_get(object, key));

	if (written)
		json_set_str(a, object, key, written);
}

/* Checks that object[key] is a non-empty string. `path`, such as "info.", precedes the key in the
 * error message. */
static bool require_text(const struct json *object, const char *key, const char *file,
	const char *path, struct err *err)
{
	return !str_empty(json_get_str(object, key)) ||
	       err_set(err, ERR_INVALID, "%s: %s%s is required: add it and import again", file,
		       path, key);
}

struct json *project_document(
	struct arena *a, const char *file, const char *text, size_t n, struct err *err)
{
	struct yaml_lines *lines = NULL;
	struct json *v = parse(a, file, text, n, &lines, err);
	struct json *info;

	if (!v)
		return NULL;
	keep_as_written(a, v, "swagger", lines);
	keep_as_written(a, v, "openapi", lines);
	if (!json_get_str(v, "swagger") && !json_get_str(v, "openapi")) {
		err_set(err, ERR_INVALID,
			"%s: has neither \"swagger\" nor \"openapi\": expected an OpenAPI document",
			file);
		return NULL;
	}
	if (json_get(v, "paths") && !json_is_object(json_get(v, "paths"))) {
		err_set(err, ERR_INVALID,
			"%s: paths has type %s, expected a mapping such as \"/path: {...}\"", file,
			json_type_name(json_get(v, "paths")));
		return NULL;
	}
	info = json_sub(a, v, "info");
	keep_as_written(a, info, "title", lines);
	keep_as_written(a, info, "version", lines);
	if (!require_text(info, "title", file, "info.", err) ||
		!require_text(info, "version", file, "info.", err))
		return NULL;
	return v;
}

static const struct json *read_api(struct arena *a, const struct archive_file *f, struct err *err)
{
	struct yaml_lines *lines = NULL;
	struct json *v = parse(a, f->name, f->bytes, f->n, &lines, err);
	struct json *id;

	if (!v)
		return NULL;
	id = json_sub(a, v, "id");
	keep_as_written(a, id, "apiName", lines);
	keep_as_written(a, id, "version", lines);
	if (!require_text(id, "apiName", f->name, "id.", err) ||
		!require_text(id, "version", f->name, "id.", err))
		return NULL;
	return v;
}

const struct archive_file *project_file(const struct project *p, const char *prefix)
{
	vec_foreach (const struct archive_file *, f, &p->files)
		if (str_starts(f->name, prefix) && !str_ends(f->name, "/"))
			return f;
	return NULL;
}

static const struct archive_file *require_file(
	const struct project *p, const char *prefix, struct err *err)
{
	const struct archive_file *f = project_file(p, prefix);

	if (!f)
		err_set(err, ERR_INVALID,
			"the project has no %syaml: make one with apictl init, and archive the whole folder",
			prefix);
	return f;
}

bool project_read(
	struct arena *a, const char *bytes, size_t n, struct project *ret, struct err *err)
{
	const struct archive_file *api;
	const struct archive_file *document;

	*ret = (struct project){ .api = NULL };
	if (!archive_read(a, bytes, n, &ret->files, err) ||
		!(api = require_file(ret, API_FILE_PREFIX, err)) ||
		!(document = require_file(ret, DOCUMENT_FILE_PREFIX, err)))
		return false;
	ret->api = read_api(a, api, err);
	if (!ret->api)
		return false;
	ret->document = project_document(a, document->name, document->bytes, document->n, err);
	return ret->document != NULL;
}

/* ---- changing ---- */

void project_set_file(
	struct arena *a, struct project *p, const char *name, const char *bytes, size_t n)
{
	struct archive_file *f = arena_alloc(a, sizeof(*f));

	*f = (struct archive_file){ arena_dup(a, name), bytes, n };
	for (size_t i = 0; i < p->files.n; i++)
		if (str_eq(((const struct archive_file *)p->files.at[i])->name, name)) {
			p->files.at[i] = f;
			return;
		}
	vec_add(a, &p->files, f);
}

/* Serializes v into the file with that prefix. A JSON file remains JSON, and any other file is
 * written as YAML. */
static void set_value(struct arena *a, struct project *p, const char *prefix, const struct json *v)
{
	const struct archive_file *f = project_file(p, prefix);
	const bool is_json = f && str_ends(f->name, ".json");
	const char *text = is_json ? json_pretty(a, v) : yaml_text(a, v);

	project_set_file(a, p, f ? f->name : arena_printf(a, "%syaml", prefix), text, strlen(text));
}

void project_set_api(struct arena *a, struct project *p, const struct json *api)
{
	p->api = api;
	set_value(a, p, API_FILE_PREFIX, api);
}

void project_set_document(struct arena *a, struct project *p, const struct json *document)
{
	p->document = document;
	set_value(a, p, DOCUMENT_FILE_PREFIX, document);
}

void project_new(
	struct arena *a, const struct json *api, const struct json *document, struct project *ret)
{
	*ret = (struct project){ .api = NULL };
	project_set_api(a, ret, api);
	project_set_document(a, ret, document);
}

/* ---- writing ---- */

static struct archive_file *converted(
	struct arena *a, const char *prefix, const struct json *v, enum project_format format)
{
	const bool is_json = format == PROJECT_JSON;
	struct archive_file *f = arena_alloc(a, sizeof(*f));

	f->name = arena_printf(a, "%s%s", prefix, is_json ? "json" : "yaml");
	f->bytes = is_json ? json_pretty(a, v) : yaml_text(a, v);
	f->n = strlen(f->bytes);
	return f;
}

/* Converts one file, for example api.yaml to api.json. If the project already had an api.json
 * beside its api.yaml, that file is dropped. */
static void convert(struct arena *a, struct project *p, const char *prefix, const struct json *v,
	enum project_format format)
{
	const struct archive_file *old = project_file(p, prefix);
	struct archive_file *new;
	struct vec files = { .n = 0 };

	/* Do nothing if the file is missing or already has the wanted format. */
	if (!old || str_ends(old->name, ".json") == (format == PROJECT_JSON))
		return;
	new = converted(a, prefix, v, format);
	vec_foreach (struct archive_file *, f, &p->files)
		if (f == old)
			vec_add(a, &files, new);
		else if (!str_eq(f->name, new->name))
			vec_add(a, &files, f);
	p->files = files;
}

void project_convert(struct arena *a, struct project *p, enum project_format format)
{
	convert(a, p, API_FILE_PREFIX, p->api, format);
	convert(a, p, DOCUMENT_FILE_PREFIX, p->document, format);
}

const char *project_name(const struct project *p)
{
	return json_get_str(json_get(p->api, "id"), "apiName");
}

const char *project_version(const struct project *p)
{
	return json_get_str(json_get(p->api, "id"), "version");
}

const char *project_write(struct arena *a, const struct project *p, size_t *ret_n)
{
	return archive_write(
		a, arena_printf(a, "%s-%s", project_name(p), project_version(p)), &p->files, ret_n);
}
