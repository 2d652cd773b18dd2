/* Writes the messages of schema violations, such as "/seats: must be at least 1". The place before
 * the colon is a JSON pointer. It is built from the evaluator's stack of frames, each of which
 * pairs a schema with a value. The violate functions return false, so that a failed check can
 * return their result. */
#include <stdarg.h>

#include "gateway/schema/evaluate.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"

enum {
	MAX_NAME = 64, /* names are truncated, because the client may choose them */
	MAX_PLACE = 400,
	MAX_TEXT = 600,
	MAX_CHOICES = 200,
	STEPS_PER_VIOLATION = 1000, /* bounds the memory that repeated violations take */
};

/* Appends a member's name to a JSON pointer (RFC 6901). Truncates a long name, and replaces control
 * characters. */
static void token_add(struct str *s, const struct value *name)
{
	const size_t n = utf8_prefix(name->text, name->n, MAX_NAME);

	str_addc(s, '/');
	for (size_t i = 0; i < n; i++) {
		const char c = name->text[i];

		if (c == '~' || c == '/')
			str_add(s, c == '~' ? "~0" : "~1");
		else
			str_addc(s, (char)((unsigned char)c < ' ' || c == 0x7f ? '?' : c));
	}
	if (n < name->n)
		str_add(s, "...");
}

size_t frame_index(const struct frame *f)
{
	const struct value *whole = f->up->value;
	const size_t size =
		whole->type == VALUE_OBJECT ? sizeof(struct value_member) : sizeof(struct value);

	/* The value lies in its parent's array of items or members, so its offset gives the index.
	 */
	return (size_t)((const char *)f->value - (const char *)whole->items) / size;
}

static void pointer_add(struct str *s, const struct frame *f)
{
	if (!f->up)
		return;
	pointer_add(s, f->up);
	/* Add nothing if the frame has its parent's value, or if the pointer is already truncated.
	 */
	if (f->value == f->up->value || str_ends(s->ptr, "/..."))
		return;
	if (s->len > MAX_PLACE)
		str_add(s, "/...");
	else if (f->up->value->type == VALUE_OBJECT)
		token_add(s, &f->up->value->members[frame_index(f)].name);
	else
		str_addf(s, "/%zu", frame_index(f));
}

static struct str place_begin(const struct evaluation *e, const struct frame *f)
{
	struct str s;

	str_init(&s, e->a, 4 * (size_t)MAX_PLACE);
	str_add(&s, e->place);
	pointer_add(&s, f);
	return s;
}

const char *frame_place(const struct evaluation *e, const struct frame *f)
{
	return place_begin(e, f).ptr;
}

/* Returns whether the frame validates a member's name, as propertyNames does. */
static bool frame_is_name(const struct frame *f)
{
	while (f->up && f->up->value == f->value)
		f = f->up;
	return f->up && f->up->value->type == VALUE_OBJECT &&
	       f->value == &f->up->value->members[frame_index(f)].name;
}

bool violate(struct evaluation *e, const struct frame *f, const struct value *name,
	const char *rule, const char *fmt, ...)
{
	char text[MAX_TEXT];
	struct str place;
	va_list ap;
	size_t n;

	if (!violations_are_wanted(e))
		return false;
	e->steps -= STEPS_PER_VIOLATION;
	n = (size_t)snprintf(text, sizeof(text), "%s", frame_is_name(f) ? "the name " : "");
	va_start(ap, fmt);
	(void)vsnprintf(text + n, sizeof(text) - n, fmt, ap);
	va_end(ap);
	place = place_begin(e, f);
	if (name)
		token_add(&place, name);
	violations_add_caused(e->a, e->violations,
		(struct violation){ place.ptr, rule, utf8_repair(e->a, text) },
		cause_find(e, f, name));
	return false;
}

bool violate_several(struct evaluation *e, const struct frame *f, size_t n_alternatives)
{
	const size_t n_before = e->violations ? e->violations->n : 0;

	(void)violate(e, f, NULL, "oneOf",
		"must match exactly one of %zu alternatives but matches several", n_alternatives);
	/* If the violation was added, record for the log that too many alternatives matched. */
	if (e->violations && e->violations->n > n_before)
		e->violations->causes[n_before].got = "several";
	return false;
}

static const char *type_article(unsigned int type)
{
	if (type == VALUE_NULL)
		return "";
	return type & (VALUE_INTEGER | VALUE_OBJECT | VALUE_ARRAY) ? "an " : "a ";
}

bool violate_type(struct evaluation *e, const struct frame *f, unsigned int types)
{
	struct str s;

	if (!violations_are_wanted(e))
		return false;
	if (types == 0)
		return violate(e, f, NULL, "not", "is not allowed");
	/* "A number" includes integers, so the message does not name both. */
	if (types & VALUE_NUMBER)
		types &= ~(unsigned int)VALUE_INTEGER;
	str_init(&s, e->a, MAX_TEXT);
	for (unsigned int type = 1; type < VALUE_ANY; type <<= 1)
		if (types & type)
			str_addf(&s, "%s%s%s", s.len > 0 ? " or " : "", type_article(type),
				type_name(type));
	return violate(e, f, NULL, "type", "must be %s", s.ptr);
}

bool violate_choice(struct evaluation *e, const struct frame *f, const struct value *name,
	const char *rule, const char *before, const struct named_list *names)
{
	struct str s;
	size_t i = 0;

	if (!violations_are_wanted(e))
		return false;
	str_init(&s, e->a, MAX_TEXT);
	for (; i < names->n && s.len < MAX_CHOICES; i++)
		str_addf(&s, "%s\"%.100s\"", i > 0 ? " or " : "", names->at[i].name.text);
	if (i < names->n)
		str_addf(&s, " or one of %zu more", names->n - i);
	return violate(e, f, name, rule, "%s%s", before, s.ptr);
}
