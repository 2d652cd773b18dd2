/* The REST handlers with which publishers create and edit APIs.
 *
 * An API's files are its "project", and the portal stores that in a "record" (record.h). The
 * sketch_* functions translate a request's JSON to a project's files, and intake validates and
 * stores a new project. t->params[1] is the API's id from the request's path. */
#include <string.h>

#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/core/fault.h"
#include "portal/core/txn.h"
#include "portal/project/archive.h"
#include "portal/project/project.h"
#include "portal/rest/apiview.h"
#include "portal/rest/handlers.h"
#include "portal/rest/intake.h"
#include "portal/rest/listed.h"
#include "portal/rest/sketch.h"
#include "portal/rest/upload.h"

static const char *query_text(const struct txn *t, const char *name)
{
	return web_get(&t->request->query, name);
}

/* Loads an API's record and project for editing. Returns NULL if the handler must return (see
 * txn.h). */
static const struct entry *open_project(
	struct txn *t, const char *id, struct record *r, struct project *p)
{
	const struct entry *e = api_managed(t, id);

	return e && record_open(t, e, r) && record_project(t, r, p) ? e : NULL;
}

static bool save(struct txn *t, struct record *r, struct project *p)
{
	if (!record_set_project(t, r, p))
		return false;
	record_write(t, r);
	return true;
}

/* ---- creating APIs ---- */

static void create_api(struct txn *t, const struct json *api, const struct json *document)
{
	struct project p;
	struct record r;

	project_new(t->arena, api, document, &p);
	if (intake(t, &p, INTAKE_NEW, &r))
		intake_reply(t, &r, &p, 201);
}

void rest_api_create(struct txn *t)
{
	const struct json *api = sketch_api(t, t->json, NULL);
	const struct json *document = api ? sketch_document(t, t->json) : NULL;

	if (document)
		create_api(t, api, document);
}

/* Parses the uploaded document, from the form field with that name or else from the part "file". */
static struct json *read_document(struct txn *t, const char *field, struct err *err)
{
	const char *text = web_get(&t->request->form, field);
	const struct web_file *file;

	if (!str_empty(text))
		return project_document(t->arena, field, text, strlen(text), err);
	file = upload_file(t);
	if (!file) {
		err_set(err, ERR_INVALID, "%s",
			str_empty(web_get(&t->request->form, "url"))
				? "the request has no document: send it as part \"file\" of multipart/form-data"
				: "url: the portal does not download documents: send the document as part \"file\"");
		return NULL;
	}
	return project_document(t->arena, file->filename, file->bytes, file->n, err);
}

/* Parses the form's additionalProperties. Sets an error response and returns NULL if it is not an
 * object. */
static const struct json *read_properties(struct txn *t)
{
	const char *text = web_get(&t->request->form, "additionalProperties");
	const struct json *v;
	struct err err;

	if (str_empty(text))
		return json_object(t->arena);
	v = json_parse(t->arena, text, strlen(text), &err);
	if (json_is_object(v))
		return v;
	if (v) /* otherwise json_parse has set err */
		err_set(&err, ERR_INVALID, "is a %s, expected an object", json_type_name(v));
	fault_reply(t, 400, "additionalProperties: %s", err.msg);
	return NULL;
}

void rest_api_import_document(struct txn *t)
{
	struct err err;
	const struct json *document = read_document(t, "inlineAPIDefinition", &err);
	const struct json *fields;
	const struct json *api;

	if (!document) {
		fault_reply(t, 400, "%s", err.msg);
		return;
	}
	fields = read_properties(t);
	api = fields ? sketch_api(t, fields, document) : NULL;
	if (api)
		create_api(t, api, document);
}

void rest_api_validate(struct txn *t)
{
	struct err err;
	const struct json *document = read_document(t, "inlineAPIDefinition", &err);
	const struct json *info = json_get(document, "info");
	const char *format = json_get_str(document, "openapi");

	if (document)
		web_reply_json(t->arena, &t->response, 200,
			json_format(t->arena,
				"{'isValid':true,'content':%s,'errors':[],'info':{'name':%s,'version':%s,"
				"'description':%s,'openAPIVersion':%s}}",
				json_text(t->arena, document), json_get_str(info, "title"),
				json_get_str(info, "version"), json_get_str(info, "description"),
				format ? format : "2.0"));
	else
		web_reply_json(t->arena, &t->response, 200,
			json_format(t->arena,
				"{'isValid':false,'errors':[{'code':400,'message':'no valid OpenAPI document',"
				"'description':%s}]}",
				err.msg));
}

void rest_api_copy(struct txn *t)
{
	const char *version = query_text(t, "newVersion");
	struct project p;
	struct record r;
	const struct entry *e = open_project(t, query_text(t, "apiId"), &r, &p);

	if (!e)
		return;
	if (str_empty(version)) {
		fault_reply(t, 400, "newVersion is missing: send the version for the copy");
		return;
	}
	sketch_version(t->arena, &p, version);
	if (!e->lacks_visibility || e->visibility != VISIBLE_SIGNED_IN)
		record_copy_audience(t->arena, &r, &p);
	if (intake(t, &p, e->approval ? INTAKE_NEW_WITH_APPROVAL : INTAKE_NEW, &r))
		intake_reply(t, &r, &p, 201);
}

/* ---- changes ---- */

/* Puts the audience of the record's new project in force. */
static bool audience_apply(struct txn *t, struct record *r)
{
	const struct entry *e = r->entry;
	const struct entry import = record_as_entry(t, r);
	const struct json *audience = json_get(entry_settings(t->arena, &import), "audience");

	if (e->api.name) {
		record_override(t, r, "audience", audience);
	} else if (!e->gateway) {
		r->is_hidden = false;
		json_remove(r->overrides, "audience");
	} else if (!json_equal(audience, json_get(entry_settings(t->arena, e), "audience"))) {
		fault_reply(t, 400,
			"visibility: API %s is not running: deploy it again first, or undo the join",
			e->gateway);
		return false;
	}
	return true;
}

void rest_api_update(struct txn *t)
{
	const bool names_audience =
		json_get(t->json, "visibility") || json_get(t->json, "visibleRoles");
	const struct json *api;
	struct project p;
	struct record r;
	const struct entry *e = open_project(t, t->params[1], &r, &p);

	if (!e)
		return;
	/* The request changes the audience that is in force, which may not be the project's. */
	if (names_audience)
		record_copy_audience(t->arena, &r, &p);
	api = sketch_change(t, e, &p);
	if (!api)
		return;
	project_set_api(t->arena, &p, api);
	if (!record_set_project(t, &r, &p) || (names_audience && !audience_apply(t, &r)))
		return;
	record_write(t, &r);
	intake_reply(t, &r, &p, 200);
}

/* Responds with the project's original document, which includes the backends. */
void rest_api_document(struct txn *t)
{
	struct project p;
	struct record r;

	if (open_project(t, t->params[1], &r, &p))
		web_reply_json(t->arena, &t->response, 200, p.document);
}

void rest_api_set_document(struct txn *t)
{
	struct project p;
	struct record r;
	struct err err;
	const struct json *document;

	if (!open_project(t, t->params[1], &r, &p))
		return;
	document = read_document(t, "apiDefinition", &err);
	if (!document) {
		fault_reply(t, 400, "%s", err.msg);
		return;
	}
	project_set_document(t->arena, &p, document);
	if (save(t, &r, &p))
		web_reply_json(t->arena, &t->response, 200, document);
}

/* ---- pictures ---- */

/* Detects an image type by its magic bytes, so that an upload is never served as a page. Returns
 * NULL for an unsupported type. */
static const char *picture_type(const char *bytes, size_t n)
{
	static const struct {
		const char *magic;
		const char *type;
	} types[] = { { "\x89PNG\r\n", "image/png" }, { "\xff\xd8\xff", "image/jpeg" },
		{ "GIF8", "image/gif" } };

	for (size_t i = 0; i < ARRAY_LEN(types); i++)
		if (n > strlen(types[i].magic) &&
			memcmp(bytes, types[i].magic, strlen(types[i].magic)) == 0)
			return types[i].type;
	return NULL;
}

void rest_api_thumbnail(struct txn *t)
{
	struct project p;
	struct record r;
	const struct entry *e = open_project(t, t->params[1], &r, &p);
	const struct archive_file *f = e ? project_file(&p, "Image/") : NULL;
	const char *type = f ? picture_type(f->bytes, f->n) : NULL;

	if (!e)
		return;
	if (!type) {
		fault_reply(t, 404, "%s %s has no thumbnail", e->title, e->version);
		return;
	}
	t->response.status = 200;
	t->response.type = type;
	t->response.body = f->bytes;
	t->response.body_n = f->n;
	web_reply_header(t->arena, &t->response, "X-Content-Type-Options", "nosniff");
}

void rest_api_set_thumbnail(struct txn *t)
{
	const struct web_file *file = upload_file(t);
	struct project p;
	struct record r;
	const struct archive_file *old;
	const char *type;

	if (!file || !open_project(t, t->params[1], &r, &p))
		return;
	type = picture_type(file->bytes, file->n);
	if (!type) {
		fault_reply(t, 415, "the file is not a PNG, JPEG or GIF image");
		return;
	}
	/* Overwrite the existing picture, or else name the file after its type:
	 * "Image/icon.png". */
	old = project_file(&p, "Image/");
	project_set_file(t->arena, &p,
		old ? old->name : arena_printf(t->arena, "Image/icon.%s", type + strlen("image/")),
		file->bytes, file->n);
	if (save(t, &r, &p))
		web_reply_json(t->arena, &t->response, 200,
			json_format(t->arena, "{'relativePath':%s,'mediaType':%s}",
				t->request->path, type));
}
