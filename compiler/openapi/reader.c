#include "compiler/openapi/reader.h"

#include <stdarg.h>

#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/yaml/yaml.h"

/* Keys and values of documents may have line ends, which would begin a message of their own. */
static const char *one_line(struct arena *a, const char *text)
{
	struct str s;

	str_init(&s, a, 4 * strlen(text) + 1);
	for (; *text; text++)
		if ((unsigned char)*text < ' ' || *text == 0x7f)
			str_addf(&s, "\\x%02x", (unsigned int)*text);
		else
			str_addc(&s, *text);
	return s.ptr;
}

static bool is_known(const struct toolkit_diagnostics *list, const char *document, const char *code,
	const char *path)
{
	vec_foreach (const struct toolkit_diagnostic *, d, &list->list)
		if (str_eq(d->code, code) && str_eq(d->path, path) && str_eq(d->document, document))
			return true;
	return false;
}

static void add(struct reader *r, enum toolkit_severity severity, const char *code, struct place p,
	const char *fmt, va_list ap) PRINTF_LIKE(5, 0);

static void add(struct reader *r, enum toolkit_severity severity, const char *code, struct place p,
	const char *fmt, va_list ap)
{
	struct toolkit_diagnostics *list = r->diagnostics;
	const char *document = p.is_field ? "" : r->document;
	struct toolkit_diagnostic *d;
	char message[1024];

	p = place_settle(r, p);
	p.path = one_line(r->a, p.path);
	if (is_known(list, document, code, p.path))
		return;
	*(severity == TOOLKIT_ERROR ? &list->errors : &list->warnings) += 1;
	if ((severity == TOOLKIT_ERROR ? list->errors : list->warnings) > TOOLKIT_MAX_DIAGNOSTICS &&
		reader_has_reported(r, code))
		return;
	(void)vsnprintf(message, sizeof(message), fmt, ap);
	d = arena_alloc(r->a, sizeof(*d));
	d->severity = severity;
	d->code = code;
	d->document = document;
	d->file = yaml_source(r->lines, p.at ? p.at : p.around);
	d->line = yaml_line(r->lines, p.at ? p.at : p.around);
	d->path = p.path;
	d->message = one_line(r->a, message);
	vec_add(r->a, &list->list, d);
}

bool reader_refuse(struct reader *r, const char *code, struct place p, const char *fmt, ...)
{
	va_list ap;

	va_start(ap, fmt);
	add(r, r->only_warns ? TOOLKIT_WARNING : TOOLKIT_ERROR, code, p, fmt, ap);
	va_end(ap);
	return false;
}

void reader_warn(struct reader *r, const char *code, struct place p, const char *fmt, ...)
{
	va_list ap;

	va_start(ap, fmt);
	add(r, TOOLKIT_WARNING, code, p, fmt, ap);
	va_end(ap);
}

void reader_refuse_edit(struct reader *r, const char *code, struct place p, const char *consequence,
	const char *fmt, ...)
{
	const struct vec *list = &r->diagnostics->list;
	const size_t before = list->n;
	va_list ap;

	va_start(ap, fmt);
	add(r, r->is_accepted_revision || r->only_warns ? TOOLKIT_WARNING : TOOLKIT_ERROR, code, p,
		fmt, ap);
	va_end(ap);
	if (list->n == before)
		return;
	struct toolkit_diagnostic *d = list->at[before];

	d->refuses_edits = true;
	if (r->is_accepted_revision)
		d->message = arena_printf(
			r->a, "%s; until then, %s", d->message, one_line(r->a, consequence));
}

void reader_note(struct reader *r, struct place p, const char *text)
{
	struct vec *notes = &r->diagnostics->notes;
	const char *note = arena_printf(r->a, "%s: %s", place_settle(r, p).path, text);

	note = one_line(r->a, p.is_field ? note : arena_printf(r->a, "%s: %s", r->document, note));
	if (notes->n < TOOLKIT_MAX_DIAGNOSTICS && !vec_has_str(notes, note))
		vec_add(r->a, notes, arena_dup(r->a, note));
}

bool reader_has_reported(const struct reader *r, const char *code)
{
	vec_foreach (const struct toolkit_diagnostic *, d, &r->diagnostics->list)
		if (str_eq(d->code, code) && str_eq(d->document, r->document))
			return true;
	return false;
}

bool reader_has_reported_at(const struct reader *r, const char *code, const char *key)
{
	vec_foreach (const struct toolkit_diagnostic *, d, &r->diagnostics->list) {
		const char *dot = strrchr(d->path, '.');

		if (str_eq(d->code, code) && str_eq(d->document, r->document) &&
			str_eq(dot ? dot + 1 : d->path, key))
			return true;
	}
	return false;
}

struct place place_settle(struct reader *r, struct place p)
{
	if (p.key)
		p.path = *p.path ? arena_printf(r->a, "%s.%s", p.path, p.key) : p.key;
	p.key = NULL;
	return p;
}

struct place place_get(struct reader *r, struct place p, const char *key)
{
	return (struct place){
		.path = place_settle(r, p).path,
		.key = key,
		.at = json_get(p.at, key),
		.around = p.at ? p.at : p.around,
		.is_field = p.is_field,
	};
}

struct place place_member(struct reader *r, struct place p, const struct json *v)
{
	return (struct place){
		.path = place_settle(r, p).path, .key = json_key(v), .at = v, .is_field = p.is_field
	};
}

struct place place_element(struct reader *r, struct place p, size_t i, const struct json *v)
{
	return (struct place){ .path = arena_printf(r->a, "%s[%zu]", place_settle(r, p).path, i),
		.at = v,
		.is_field = p.is_field };
}

const char *reader_text(struct reader *r, const struct json *v)
{
	if (json_is_null(v))
		return NULL;
	return json_str(v) ? json_str(v) : yaml_written(r->lines, v);
}

struct toolkit_diagnostic *reader_copy(struct reader *r, const struct toolkit_diagnostic *d)
{
	struct toolkit_diagnostic *copy = arena_alloc(r->a, sizeof(*copy));

	*copy = *d;
	copy->document = arena_dup(r->a, *d->document ? d->document : r->document);
	copy->file = arena_dup(r->a, d->file);
	copy->path = arena_dup(r->a, d->path);
	copy->message = arena_dup(r->a, d->message);
	vec_add(r->a, &r->diagnostics->list, copy);
	return copy;
}

void reader_add_all(struct reader *r, const struct toolkit_diagnostics *more, bool with_warnings)
{
	vec_foreach (const struct toolkit_diagnostic *, d, &more->list)
		if (with_warnings || d->severity == TOOLKIT_ERROR)
			(void)reader_copy(r, d);
	r->diagnostics->errors += more->errors;
	r->diagnostics->warnings += with_warnings ? more->warnings : 0;
}

const char *diagnostic_file(const struct toolkit_diagnostic *d)
{
	return d->file ? d->file : d->document;
}

char *toolkit_diagnostic_text(struct arena *a, const struct toolkit_diagnostic *d)
{
	struct str s;

	str_init(&s, a, (size_t)16 * 1024);
	if (*d->document)
		str_addf(&s, "%s:", diagnostic_file(d));
	if (d->line > 0)
		str_addf(&s, "%zu:", d->line);
	if (s.len > 0)
		str_addc(&s, ' ');
	if (d->severity == TOOLKIT_WARNING)
		str_add(&s, "warning: ");
	if (*d->path)
		str_addf(&s, "%s: ", d->path);
	str_add(&s, d->message);
	return s.ptr;
}
