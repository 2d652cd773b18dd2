/* Finds the location of a violated rule in its schema, such as "/properties/tags/items".
 *
 * The evaluator keeps a stack of frames, each of which pairs a schema with a value. The location is
 * rebuilt from that stack, by finding the keyword that leads from each schema to the next. Schemas
 * therefore need not store their locations. The search is charged to e->steps, the budget that
 * limits CPU time. */
#include "gateway/schema/evaluate.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"

#define UNKNOWN_STEP "/?"

enum {
	MAX_LOCATION = 400,
	MAX_MEMBER = 100,
};

/* Appends "/keyword/name", escaped as a JSON pointer (RFC 6901). The name comes from the OpenAPI
 * document, never from the client. */
static void named_step_add(struct str *s, const char *keyword, const struct value *name)
{
	str_addf(s, "/%s/", keyword);
	for (size_t i = 0; i < name->n && !s->overflow; i++)
		if (name->text[i] == '~' || name->text[i] == '/')
			str_add(s, name->text[i] == '~' ? "~0" : "~1");
		else
			str_addc(s, name->text[i]);
}

/* The search for the keyword that leads from a schema to its subschema `to`. Each *_try function
 * appends the keyword to `location` if it finds `to` there, and returns false otherwise. */
struct step {
	struct evaluation *e;
	struct str *location;
	const struct schema *to;
};

static bool single_try(struct step k, const char *keyword, const struct schema *s)
{
	if (s == k.to)
		str_addf(k.location, "/%s", keyword);
	return s == k.to;
}

static bool list_try(struct step k, const char *keyword, const struct schema_list *list)
{
	k.e->steps -= (int64_t)(list->n / 8);
	for (size_t i = 0; i < list->n; i++)
		if (list->at[i] == k.to) {
			str_addf(k.location, "/%s/%zu", keyword, i);
			return true;
		}
	return false;
}

static bool map_try(struct step k, const char *keyword, const struct named *all, size_t n)
{
	k.e->steps -= (int64_t)(n / 8);
	for (size_t i = 0; i < n; i++)
		if (all[i].schema == k.to) {
			named_step_add(k.location, keyword, &all[i].name);
			return true;
		}
	return false;
}

static bool logic_try(struct step k, const struct logic_rules *r)
{
	const struct discriminator *d = r->discriminator;

	return single_try(k, "$ref", r->ref) || list_try(k, "allOf", &r->all) ||
	       list_try(k, "anyOf", &r->any) || list_try(k, "oneOf", &r->one) ||
	       single_try(k, "then", r->then) || single_try(k, "else", r->otherwise) ||
	       (d && map_try(k, "discriminator", d->mapping.at, d->mapping.n));
}

static bool member_try(struct step k, const struct object_rules *r, const struct value *name)
{
	const struct named *property = property_find(r, name);

	return (property && map_try(k, "properties", property, 1)) ||
	       map_try(k, "patternProperties", r->patterns.at, r->patterns.n) ||
	       single_try(k, "additionalProperties", r->additional);
}

/* Appends the keyword that leads from the parent frame's schema to the schema of f. */
static bool frame_try(struct step k, const struct frame *f)
{
	const struct schema *from = f->up->schema;
	const struct value *whole = f->up->value;

	if (f->value == whole)
		return from->logic && logic_try(k, from->logic);
	if (whole->type == VALUE_OBJECT)
		return from->object && f->value == &whole->members[frame_index(f)].value &&
		       member_try(k, from->object, &whole->members[frame_index(f)].name);
	if (from->array && frame_index(f) < from->array->prefix.n) {
		str_addf(k.location, "/prefixItems/%zu", frame_index(f));
		return true;
	}
	return from->array && single_try(k, "items", from->array->rest);
}

static void location_add(struct evaluation *e, struct str *s, const struct frame *f)
{
	if (!f->up)
		return;
	location_add(e, s, f->up);
	if (f->schema && !s->overflow && !frame_try((struct step){ e, s, f->schema }, f))
		str_add(s, UNKNOWN_STEP);
}

static const char *value_kind(const struct value *v)
{
	if (v->type == VALUE_STRING && v->n == 0)
		return "empty";
	return type_name(type_is_among(v, VALUE_INTEGER) ? VALUE_INTEGER : v->type);
}

struct violation_cause cause_find(
	struct evaluation *e, const struct frame *f, const struct value *name)
{
	struct violation_cause c = { .part = e->media_type ? e->media_type : e->place };
	struct str s;

	str_init(&s, e->a, MAX_LOCATION);
	location_add(e, &s, f);
	c.location = s.overflow ? UNKNOWN_STEP : s.ptr;
	/* A frame without a schema stands for a member or item that is not allowed at all. */
	if (!f->schema && f->up && f->up->value->type == VALUE_OBJECT)
		name = &f->up->value->members[frame_index(f)].name;
	if (name)
		c.member =
			arena_dupn(e->a, name->text, name->n < MAX_MEMBER ? name->n : MAX_MEMBER);
	else
		c.got = value_kind(f->value);
	return c;
}
