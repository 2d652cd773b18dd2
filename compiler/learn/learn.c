/* A log line lists the "causes" of its validation errors, each with the schema keyword that failed.
 * For each distinct cause, this file finds its "site" (the schema, parameter or body in the
 * document) and draws one of two conclusions. A "correction" is a safe relaxation, such as allowing
 * null, and becomes an action of the overlay. Anything else becomes a "note", a comment with
 * actions that the user can enable after a review. */
#include "compiler/learn/learn.h"

#include <stdlib.h>

#include "compiler/bundle.h"
#include "compiler/learn/correction.h"
#include "compiler/learn/unknown_call.h"
#include "compiler/learn/unshare.h"
#include "compiler/openapi/template.h"
#include "gateway/core/http/slashes.h"
#include "gateway/core/refusal.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/yaml/yaml.h"

enum {
	/* Each list is limited, because clients can send any number of names and paths. */
	MAX_NOTES = 10 * 1000,
	MAX_SHOWN_NOTES = 1000,
	MAX_COPY_ACTIONS = 10 * 1000,
};

/* A comment of the overlay. */
struct note {
	struct proposal proposal;
	size_t n_calls;
};

struct notes {
	struct map by_text;
	struct vec list;
};

/* The result for one cause of a violation: a correction, a note, or neither if the document already
 * admits the value. */
struct lesson {
	struct correction *correction;
	struct proposal note;
};

struct learner {
	struct arena *a;
	struct model *model;
	struct resources *resources;
	struct map operations; /* by id */
	struct map lessons;    /* by operation, status and cause */
	struct map by_place;   /* struct correction * */
	struct vec corrections;
	struct copies copies;	 /* the actions of site_unshare precede all others */
	struct notes violations; /* errors without a safe correction */
	struct notes paths;	 /* calls that match no operation */
	struct notes rules;	 /* proposed rules for spec.operations */
	struct map written;	 /* the proposed actions, by their text */
	size_t n_lines;	  /* the lines counted so far, which also identifies the current call */
	size_t n_calls;	  /* calls that the backend answered with 2xx */
	size_t n_ignored; /* other calls, whose violations were ignored */
};

struct learner *learner_new(struct model *m)
{
	struct learner *l = arena_alloc(m->reader.a, sizeof(*l));
	struct vec documented = { 0 };

	*l = (struct learner){
		.a = m->reader.a,
		.model = m,
		.resources = resources_index(&m->reader),
		.copies.actions = json_array(m->reader.a),
	};
	m->reader.parents = arena_alloc(l->a, sizeof(*m->reader.parents));
	site_index(&m->reader, m->reader.root);
	vec_foreach (struct model_path *, p, &m->paths) {
		if (p->is_route)
			continue;
		vec_add(l->a, &documented, p);
		vec_foreach (struct model_operation *, op, &p->operations)
			map_set(l->a, &l->operations, span_of(op->id), op);
	}
	m->paths = documented;
	return l;
}

/* ---- comments ---- */

static void note_add_calls(struct arena *a, struct notes *to, struct proposal p, size_t n_calls)
{
	struct note *n = map_get(&to->by_text, span_of(p.text));

	if (!n && to->list.n < MAX_NOTES) {
		n = arena_alloc(a, sizeof(*n));
		n->proposal = (struct proposal){ arena_dup(a, p.text), json_dup(a, p.actions),
			p.otherwise, json_dup(a, p.alternative), p.is_rule };
		map_set(a, &to->by_text, span_of(p.text), n);
		vec_add(a, &to->list, n);
	}
	if (n)
		n->n_calls += n_calls;
}

static void note_add(struct arena *a, struct notes *to, struct proposal p)
{
	note_add_calls(a, to, p, 1);
}

static int notes_compare(const void *x, const void *y)
{
	const struct note *p = *(const struct note *const *)x;
	const struct note *q = *(const struct note *const *)y;

	if (p->n_calls != q->n_calls)
		return p->n_calls > q->n_calls ? -1 : 1;
	return strcmp(p->proposal.text, q->proposal.text);
}

/* Serializes a value on one line. YAML also ends a line at U+0085 and U+2028, which document_text
 * escapes. */
static const char *line_of(struct arena *a, const struct json *v)
{
	struct err ignored;

	return span_of(document_text(a, &(struct toolkit_document){ .root = v }, &ignored)).at;
}

/* Writes a note. Its actions begin with "#" and its text with "##", so removing one "#" from each
 * line enables only the actions. */
static void note_write(struct learner *l, struct str *s, const struct note *n)
{
	const struct proposal *p = &n->proposal;

	str_addf(s, "##   %zu call%s: ", n->n_calls, n->n_calls == 1 ? "" : "s");
	for (const unsigned char *c = (const unsigned char *)p->text; *c; c++)
		str_addf(s, *c < ' ' || *c > '~' ? "\\x%02x" : "%c", *c);
	str_addc(s, '\n');
	json_foreach (action, p->actions) {
		const char *line = line_of(l->a, action);
		const struct span key = span_of(line);

		/* Write each action once. The map is a set, so any pointer serves as the value. */
		if (!map_get(&l->written, key))
			str_addf(s, "#- %s\n", line);
		map_set(l->a, &l->written, key, l);
	}
	if (p->otherwise)
		str_addf(s, "##   %s:\n##- %s\n", p->otherwise, line_of(l->a, p->alternative));
}

static void notes_write(struct learner *l, struct str *s, const char *heading, struct vec *notes)
{
	if (notes->n == 0)
		return;
	qsort(notes->at, notes->n, sizeof(void *), notes_compare);
	str_addf(s, "\n## %s\n", heading);
	for (size_t i = 0; i < notes->n && i < MAX_SHOWN_NOTES; i++)
		note_write(l, s, notes->at[i]);
	if (notes->n > MAX_SHOWN_NOTES)
		str_add(s, "##   and more\n");
}

/* ---- causes ---- */

static const char *text_get(const struct json *object, const char *key)
{
	return span_of(json_get_str(object, key)).at;
}

/* Returns the kinds of value that a correction would admit, as a bit mask, or 0 if the log does not
 * identify them. A cause's "got" is the kind that was sent, such as "null". */
static unsigned int cause_values(const struct json *cause)
{
	static const char *const value_keywords[] = { "enum", "format", "pattern", "minLength",
		"anyOf", "oneOf" };
	const char *keyword = text_get(cause, "keyword");
	const unsigned int got = values_named(text_get(cause, "got"));

	/* These keywords refuse particular values, and only null and "" are fully identified by
	 * their kind. */
	if (str_is_among(keyword, value_keywords, ARRAY_LEN(value_keywords)))
		return got & (VALUE_NULL | VALUES_EMPTY_STRING);
	return str_eq(keyword, "type") ? got : 0;
}

/* Implements cause_correct for a missing member, parameter or body. */
static bool absence_correct(const struct site *s, const char *member, struct correction *ret)
{
	const struct model_parameter *p = s->parameter;
	const struct json *parameter_or_body = p ? p->place.at : s->body;
	/* The log calls a form field a member, but Swagger 2 declares it as a parameter. */
	const bool is_form_field = p && p->in == PARAMETER_IN_FORM;

	if (member && !is_form_field) {
		json_foreach (v, json_get(s->schema, "required"))
			if (str_eq(json_str(v), member))
				*ret = (struct correction){ .kind = CORRECTION_OPTIONAL_MEMBER,
					.at = s->schema,
					.member = json_str(v) };
		return s->schema != NULL;
	}
	ret->kind = CORRECTION_OPTIONAL;
	ret->at = json_get_bool(parameter_or_body, "required", false) ? parameter_or_body : NULL;
	return parameter_or_body != NULL;
}

/* Finds the correction for a cause. Returns false if none is known, and leaves ret->at NULL if none
 * is needed. */
static bool cause_correct(const struct learner *l, const struct site *s, const struct json *cause,
	struct correction *ret)
{
	const struct model_parameter *p = s->parameter;
	const char *keyword = text_get(cause, "keyword");

	if (str_eq(keyword, "required"))
		return absence_correct(s, json_get_str(cause, "member"), ret);
	if (p && str_eq(keyword, "explode")) {
		ret->kind = CORRECTION_COMMAS;
		ret->at = p->explode ? p->place.at : NULL;
		return true;
	}
	if (str_eq(keyword, "oneOf") && str_eq(text_get(cause, "got"), "several")) {
		const bool has_one_of = json_get(s->schema, "oneOf") != NULL;
		const bool has_any_of = json_get(s->schema, "anyOf") != NULL;

		ret->kind = CORRECTION_ANY_OF;
		ret->at = has_one_of ? s->schema : NULL;
		/* A schema with only oneOf can be corrected, and one with only anyOf already is. No
		 * correction is known if it has both or neither. */
		return has_one_of != has_any_of;
	}
	ret->values = cause_values(cause);
	if (!s->use || ret->values == 0)
		return false;
	if (p && p->in != PARAMETER_IN_PATH && ret->values == VALUES_EMPTY_STRING) {
		ret->kind = CORRECTION_EMPTY_PARAMETER;
		ret->at = p->allows_empty ? NULL : p->place.at;
	} else if (values_refused(&l->model->reader, s->use, ret->values)) {
		ret->kind = CORRECTION_VALUES;
		ret->at = s->use;
	}
	return true;
}

/* Returns the stored correction of the same kind and location, after adding c's values to it.
 * Stores c if there is none. */
static struct correction *correction_merge(struct learner *l, struct correction c)
{
	const struct span key =
		span_of(arena_printf(l->a, "%p %d %s", (const void *)c.at, (int)c.kind, c.member));
	struct correction *known = map_get(&l->by_place, key);

	if (!known) {
		c.path = site_path(&l->model->reader, c.at);
		known = memcpy(arena_alloc(l->a, sizeof(c)), &c, sizeof(c));
		map_set(l->a, &l->by_place, key, known);
		vec_add(l->a, &l->corrections, known);
	}
	known->values |= c.values;
	return known;
}

static const char *cause_describe(const struct learner *l, const char *operation,
	const struct site *s, const struct json *cause)
{
	const bool is_request = json_get(cause, "request");
	const char *member = json_get_str(cause, "member");
	const char *place = s->schema
				    ? site_path(&l->model->reader, s->schema)
				    : arena_printf(l->a, "%.200s, %.200s%.400s", operation,
					      text_get(cause, is_request ? "request" : "response"),
					      text_get(cause, "schema"));

	return arena_printf(l->a, "the %s violated %.40s at %s%s%.200s",
		is_request ? "request" : "response", text_get(cause, "keyword"), place,
		member ? ", with the member " : "", member ? site_quote(l->a, member) : "");
}

/* Finds the site of a cause. If the remedy would edit a schema that a parameter may share, the site
 * is in a copy of that schema, or has no schema if it cannot be copied. */
static struct site site_prepare(
	struct learner *l, const struct model_operation *op, int status, const struct json *cause)
{
	for (;;) {
		const struct site s = site_find(l->resources, op, status, cause);
		struct correction c = { .member = "" };

		if (!s.owner)
			return s;
		const struct json *edited = cause_correct(l, &s, cause, &c) ? c.at : s.schema;

		if (!edited || edited == s.owner)
			return s;
		if (json_len(l->copies.actions) >= MAX_COPY_ACTIONS)
			return (struct site){ 0 };
		if (!site_shares(&s, edited))
			return site_detach_referrers(l->resources, &s, &l->copies)
				       ? s
				       : (struct site){ 0 };
		if (!site_unshare(l->resources, &s, &l->copies))
			return (struct site){ 0 };
	}
}

/* Decides what to do about a cause. A safe correction becomes an action, and anything else a note
 * for review. */
static struct lesson *lesson_new(
	struct learner *l, const char *operation, int status, const struct json *cause)
{
	const struct model_operation *op = map_get(&l->operations, span_of(operation));
	const struct site s = op ? site_prepare(l, op, status, cause) : (struct site){ 0 };
	struct lesson *lesson = arena_alloc(l->a, sizeof(*lesson));
	struct correction c = { .member = "" };
	const bool is_known = cause_correct(l, &s, cause, &c);
	/* Headers and cookies often carry credentials. */
	const bool needs_review = s.parameter && (s.parameter->in == PARAMETER_IN_HEADER ||
							 s.parameter->in == PARAMETER_IN_COOKIE);

	if (is_known && !c.at)
		return lesson; /* the document already admits the value */
	if (is_known && !needs_review) {
		lesson->correction = correction_merge(l, c);
		return lesson;
	}
	lesson->note = (struct proposal){ cause_describe(l, operation, &s, cause),
		.actions = json_array(l->a) };
	if (is_known) {
		struct vec only_correction = { .at = (void *[]){ &c }, .n = 1 };

		c.path = site_path(&l->model->reader, c.at);
		lesson->note.actions = corrections_write(l->resources, &only_correction);
	} else if (op) {
		proposal_admit(&l->model->reader, op, &s, cause, &lesson->note);
	}
	return lesson;
}

/* Returns the decision for a cause, or NULL if there is no room for it. Decisions are cached,
 * because a log repeats few causes many times. */
static const struct lesson *lesson_get(
	struct learner *l, const char *operation, int status, const struct json *cause)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();
	const struct span key = span_of(
		arena_printf(scratch, "%s %d %s", operation, status, json_text(scratch, cause)));
	struct lesson *lesson = map_get(&l->lessons, key);

	/* Once the notes are full, skip new causes that cannot lead to a correction. */
	if (!lesson && l->violations.list.n + l->rules.list.n >= MAX_NOTES &&
		!json_get(cause, "got") && !str_eq(text_get(cause, "keyword"), "required") &&
		!str_eq(text_get(cause, "keyword"), "explode"))
		return NULL;
	if (!lesson) {
		lesson = lesson_new(l, operation, status, cause);
		map_set(l->a, &l->lessons, key, lesson);
	}
	return lesson;
}

/* Counts one cause of a violation. */
static void cause_read(
	struct learner *l, const char *operation, int status, const struct json *cause)
{
	const struct lesson *lesson = lesson_get(l, operation, status, cause);
	struct correction *c;

	if (!lesson)
		return;
	if (lesson->note.text)
		note_add(l->a, lesson->note.is_rule ? &l->rules : &l->violations, lesson->note);
	c = lesson->correction;
	if (!c)
		return;
	/* Count each call once, even if several of its causes need this correction. */
	if (c->last_call != l->n_lines)
		c->n_calls++;
	c->last_call = l->n_lines;
	if (json_get(cause, "request"))
		c->in_request = true;
	else
		c->in_response = true;
}

/* ---- lists that callers send in both styles ---- */

/* Counts a call that has repeated a parameter, and that `explode: false` would therefore refuse. */
static void repeated_list_read(struct learner *l, const char *operation, const char *name)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();
	const struct lesson *lesson = lesson_get(
		l, operation, 0, json_format(scratch, "{'request':%s,'keyword':'explode'}", name));

	if (lesson && lesson->correction)
		lesson->correction->n_repeating++;
}

/* Adds a note instead of the correction, because no style admits both commas and repetition. */
static void both_styles_note(struct learner *l, const struct correction *c)
{
	struct correction proposed = { .kind = c->kind, .at = c->at, .path = c->path };
	struct vec only_correction = { .at = (void *[]){ &proposed }, .n = 1 };
	const struct proposal p = {
		.text = arena_printf(l->a,
			"%s had a list with commas, but %zu call%s repeated it, and no style admits both",
			c->path, c->n_repeating, c->n_repeating == 1 ? "" : "s"),
		.otherwise = "Once all callers send commas",
		.alternative = json_first(corrections_write(l->resources, &only_correction)),
	};

	note_add_calls(l->a, &l->violations, p, c->n_calls);
}

/* Returns the corrections that a call needs, and that refuse no call which was valid. */
static struct vec corrections_select(struct learner *l)
{
	struct vec selected = { 0 };

	vec_foreach (struct correction *, c, &l->corrections)
		if (c->n_repeating == 0)
			vec_add(l->a, &selected, c);
		else if (c->n_calls > 0)
			both_styles_note(l, c);
	return selected;
}

/* ---- lines ---- */

static bool path_is_of_route(const struct model *m, const char *path)
{
	vec_foreach (const struct model_route *, route, &m->routes)
		if (template_covers(route->template, path))
			return true;
	return false;
}

/* Adds a note for a call that the gateway could not route. Returns false if the call is outside the
 * document's base path. */
static bool refused_path_read(
	struct learner *l, const struct json *line, bool needs_encoded_slashes)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();
	const char *base = l->model->base_path;
	const char *path = text_get(line, "path");

	if (l->model->contract.merges_slashes)
		path = path_merge_slashes(scratch, span_of(path)).at;
	/* The base path must be followed by "/" or the end, which strchr also finds. */
	if (!str_starts(path, base) || !strchr("/", path[strlen(base)]))
		return false;
	path += strlen(base);
	if (path_is_of_route(l->model, *path ? path : "/"))
		return true;
	if (needs_encoded_slashes)
		note_add(l->a, &l->violations,
			(struct proposal){ "the path had an encoded slash",
				.actions = json_format(scratch,
					"[{'target':'$','update':{'x-apim-encoded-slashes':true}}]") });
	else if (!str_eq(text_get(line, "detail"), "hidden"))
		note_add(l->a, &l->paths,
			unknown_call_propose(
				scratch, l->model, text_get(line, "method"), *path ? path : "/"));
	return true;
}

bool learner_read(struct learner *l, const struct json *line)
{
	const int64_t status = json_get_int(line, "status", 0);
	const char *reason = text_get(line, "reason");
	const bool backend_responded = json_get(line, "upstream_ms") && !json_get(line, "fault");
	const bool is_success = backend_responded && status / 100 == 2;
	const bool needs_encoded_slashes = str_eq(reason, "encoded slash in the path") &&
					   !l->model->contract.allows_encoded_slashes;
	bool is_ignored = false;

	if (json_get(line, "api") && (!str_eq(text_get(line, "api"), l->model->title) ||
					     !str_eq(text_get(line, "version"), l->model->version)))
		return false;
	if (needs_encoded_slashes || str_eq(reason, refusals[REFUSAL_NO_PATH].reason) ||
		str_eq(reason, refusals[REFUSAL_NO_METHOD].reason))
		return refused_path_read(l, line, needs_encoded_slashes);
	if (!json_get(line, "api"))
		return false;
	l->n_lines++;
	l->n_calls += is_success;
	if (is_success && !json_get(line, "causes") &&
		(json_get(line, "violations") || json_get(line, "response_violations")))
		note_add(l->a, &l->violations,
			(struct proposal){
				.text = "some log lines were too long to list their causes" });
	/* Learn from a request only if the backend accepted it, and from a response only if the
	 * backend sent it. */
	json_foreach (cause, json_get(line, "causes"))
		if (json_get(cause, "request") ? is_success : backend_responded)
			cause_read(l, text_get(line, "operation"), (int)status, cause);
		else
			is_ignored = true;
	l->n_ignored += is_ignored;
	/* A response from the cache or a redirect also shows that the caller works today. */
	if (status < 400)
		json_foreach (name, json_get(line, "repeated_lists"))
			repeated_list_read(
				l, text_get(line, "operation"), span_of(json_str(name)).at);
	return true;
}

const char *learner_overlay(struct learner *l, const char *extends)
{
	struct json *overlay =
		json_format(l->a, "{'overlay':'1.1.0','info':{'title':%s,'version':'1'}}",
			arena_printf(l->a, "Corrections to %s", l->model->title));
	struct vec selected = corrections_select(l);
	const struct json *corrections = corrections_write(l->resources, &selected);
	struct json *actions = json_dup(l->a, l->copies.actions);
	struct str s;

	json_foreach (action, corrections)
		json_add(actions, json_dup(l->a, action));
	json_set_str(l->a, overlay, "extends", extends);
	str_init(&s, l->a, JSON_MAX_TEXT);
	str_addf(&s,
		"## Review each action: any caller can send what a lax backend accepts.\n"
		"## Calls that the backend answered with 2xx: %zu. Other calls with violations, not used: %zu.\n%s",
		l->n_calls, l->n_ignored, yaml_text(l->a, overlay));
	str_addf(&s, "actions:\n%s", json_first(actions) ? yaml_text(l->a, actions) : "");
	notes_write(l, &s, "Not admitted. Correct the sender, or remove the # before the action:",
		&l->violations.list);
	notes_write(l, &s,
		"Not in the document. Remove the # if the backend serves it; a new operation has no scopes of its own:",
		&l->paths.list);
	notes_write(l, &s,
		"Not for this file. Append these rules, without the #, to spec.operations of the API:",
		&l->rules.list);
	return s.ptr;
}
