/* Text formats of the catalogue: Markdown for language models, and entities for Backstage. */
#include "lib/api/document/outline.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/core/catalog.h"
#include "portal/core/fault.h"
#include "portal/core/portal.h"
#include "portal/core/txn.h"
#include "portal/people/people.h"
#include "portal/rest/record.h"
#include "portal/site/api.h"
#include "portal/site/handlers.h"

enum {
	MAX_TEXT = 4 * 1024 * 1024,
	MAX_LINE = 300,
};

/* Reduces a text to one line, without the characters that Markdown reads as links or code. */
static const char *markdown_safe(struct arena *a, const char *text)
{
	char *copy = arena_dupn(a, text, strnlen(text, MAX_LINE));

	for (char *c = copy; *c; c++)
		if (strchr("\r\n\t[]`<>", *c))
			*c = ' ';
	return utf8_repair(a, copy);
}

static const char *document_url(const struct txn *t, const struct entry *e)
{
	return arena_printf(t->arena, "%s/api/am/store/v1/apis/%s/swagger", t->portal->url, e->id);
}

static const char *version_text(struct txn *t, const struct entry *e)
{
	const char *qualifier = site_qualifier(t, e);

	return markdown_safe(t->arena,
		qualifier ? arena_printf(t->arena, "%s (%s)", e->version, qualifier) : e->version);
}

void site_llms(struct txn *t)
{
	struct str text;

	str_init(&text, t->arena, MAX_TEXT);
	str_addf(&text,
		"# API portal\n\n> APIs that this gateway serves. Calls need an access token: see "
		"%s/devportal/.\n\n## APIs\n\n",
		t->portal->url);
	vec_foreach (const struct entry *, e, catalog_entries(t->portal->catalog))
		if (people_may_see(&t->caller, e))
			str_addf(&text, "- [%s %s](%s/api/portal/v1/apis/%s/markdown): %s\n",
				markdown_safe(t->arena, e->title), version_text(t, e),
				t->portal->url, e->id, markdown_safe(t->arena, e->description));
	web_reply_text(&t->response, 200, "text/markdown; charset=utf-8", text.ptr);
}

static void add_constraints(struct arena *a, struct str *text, const struct json *schema)
{
	static const struct {
		const char *name;
		const char *label;
	} keywords[] = { { "format", "format" }, { "const", "always" }, { "enum", "one of" },
		{ "default", "default" }, { "minimum", "minimum" }, { "maximum", "maximum" } };

	for (size_t i = 0; i < ARRAY_LEN(keywords); i++) {
		const struct json *v = json_get(schema, keywords[i].name);

		if (!v)
			continue;
		str_addf(text, ", %s", keywords[i].label);
		if (json_is_array(v)) {
			json_foreach (item, v)
				str_addf(text, " %s", markdown_safe(a, json_text(a, item)));
		} else {
			str_addf(text, " %s", markdown_safe(a, json_text(a, v)));
		}
	}
}

/* Appends a list item such as "- `limit` (integer, in query, maximum 100): The page size". */
static void add_field(struct arena *a, struct str *text, const struct outline_field *f)
{
	str_addf(text, "    %s- `%s` (%s", f->variant ? "  " : "", markdown_safe(a, f->path),
		f->type ? markdown_safe(a, f->type) : "any");
	if (f->in)
		str_addf(text, ", in %s", markdown_safe(a, f->in));
	if (f->required)
		str_add(text, ", required");
	add_constraints(a, text, f->schema);
	str_addf(text, ")%s%s\n", f->description ? ": " : "",
		f->description ? markdown_safe(a, f->description) : "");
}

static void add_operation_details(
	struct arena *a, struct str *text, const struct json *document, const struct json *o)
{
	static const char *const parts[] = { [OUTLINE_PARAMETER] = "Parameters",
		[OUTLINE_REQUEST] = "Request body",
		[OUTLINE_RESPONSE] = "Response body" };
	const char *method = json_get_str(o, "method");
	const char *path = operation_document_path(o);
	const char *description =
		json_get_str(outline_operation(a, document, method, path), "description");
	const struct vec fields = outline_fields(a, document, method, path);
	const struct outline_field *last = NULL;

	if (!str_empty(description) && !str_eq(description, json_get_str(o, "summary")))
		str_addf(text, "  - %s\n", markdown_safe(a, description));
	vec_foreach (const struct outline_field *, f, &fields) {
		const bool starts_part = !last || last->part != f->part;

		if (starts_part)
			str_addf(text, "  - %s\n", parts[f->part]);
		if (f->variant && (starts_part || !str_eq(f->variant, last->variant)))
			str_addf(text, "    - Variant %s\n", markdown_safe(a, f->variant));
		add_field(a, text, f);
		last = f;
	}
}

static void add_scopes(struct arena *a, struct str *text, const struct json *operation)
{
	const struct json *scopes = json_get(operation, "scopes");
	const char *conjunction = json_get_bool(operation, "allScopes", false) ? " and " : " or ";

	if (json_len(scopes) == 0)
		return;
	str_add(text, " (scope ");
	json_foreach (scope, scopes) {
		if (scope != json_first(scopes))
			str_add(text, conjunction);
		str_add(text, markdown_safe(a, json_str(scope)));
	}
	str_addc(text, ')');
}

static void add_operation(struct arena *a, struct str *text, const struct json *o)
{
	const char *summary = json_get_str(o, "summary");

	str_addf(text, "- `%s %s`%s%s", json_get_str(o, "method"), json_get_str(o, "path"),
		summary ? ": " : "", summary ? markdown_safe(a, summary) : "");
	add_scopes(a, text, o);
	str_add(text, json_get_bool(o, "signIn", false) ? " (needs a sign-in)" : "");
	str_add(text, json_get_bool(o, "open", false) ? " (no token)\n" : "\n");
}

void site_markdown(struct txn *t)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();
	const struct entry *e = catalog_by_id(t->portal->catalog, t->params[0]);
	struct json *document;
	struct str text;

	if (!e || !people_may_open(&t->caller, e)) {
		fault_reply(t, 404, "there is no API \"%.100s\"", t->params[0]);
		return;
	}
	if (!record_document_copy(t, scratch, e, &document))
		return;
	str_init(&text, t->arena, MAX_TEXT);
	str_addf(&text,
		"# %s %s%s\n\n%s\n\nBase path: `%s`. OpenAPI document: %s\n\n## Operations\n\n",
		markdown_safe(t->arena, e->title), version_text(t, e),
		entry_is_deprecated(e) ? " (deprecated)" : "",
		markdown_safe(t->arena, e->description), e->context, document_url(t, e));
	json_foreach (o, e->operations) {
		AUTO(arena_auto) struct arena *a = arena_new();

		add_operation(a, &text, o);
		/* Omit details once the text is half full, to leave room for all operations. */
		if (text.len < MAX_TEXT / 2)
			add_operation_details(a, &text, document, o);
	}
	web_reply_text(&t->response, 200, "text/markdown; charset=utf-8", text.ptr);
}

/* Makes a Backstage name from the title and version, such as "online-store-v1". */
static const char *backstage_name(struct arena *a, const struct entry *e)
{
	char *name = arena_printf(a, "%.40s-%.20s", e->title, e->version);

	for (char *c = name; *c; c++) {
		const bool is_allowed = (*c >= '0' && *c <= '9') || (*c >= 'a' && *c <= 'z');

		if (*c >= 'A' && *c <= 'Z')
			*c = (char)(*c - 'A' + 'a');
		else if (!is_allowed)
			*c = '-';
	}
	return name;
}

static const char *lifecycle_of(const struct entry *e)
{
	if (entry_is_deprecated(e))
		return "deprecated";
	return e->state == STATE_PUBLISHED || e->state == STATE_BLOCKED ? "production"
									: "experimental";
}

/* Responds with a YAML stream of Backstage entities. Each is written as JSON, which is valid
 * YAML. */
void site_backstage(struct txn *t)
{
	struct str text;

	str_init(&text, t->arena, MAX_TEXT);
	vec_foreach (const struct entry *, e, catalog_entries(t->portal->catalog))
		if (people_may_see(&t->caller, e))
			str_addf(&text, "---\n%s\n",
				json_text(t->arena,
					json_format(t->arena,
						"{'apiVersion':'backstage.io/v1alpha1','kind':'API','metadata':"
						"{'name':%s,'title':%s,'description':%s},'spec':{'type':'openapi',"
						"'lifecycle':%s,'owner':%s,'definition':{'$text':%s}}}",
						backstage_name(t->arena, e), e->title,
						e->description, lifecycle_of(e), e->provider,
						document_url(t, e))));
	web_reply_text(&t->response, 200, "application/yaml", text.ptr);
}
