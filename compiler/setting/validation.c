#include "compiler/setting/validation.h"

#include "compiler/openapi/model.h"
#include "compiler/openapi/spelling.h"
#include "compiler/setting/value.h"
#include "gateway/core/validate/body.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

static void level_read(const struct setting *f, struct place p, enum validation_level *ret)
{
	if (str_eq(json_str(p.at), "none"))
		*ret = VALIDATION_NONE;
	else if (str_eq(json_str(p.at), "report"))
		*ret = VALIDATION_REPORT;
	else if (str_eq(json_str(p.at), "enforce"))
		*ret = VALIDATION_ENFORCE;
	else if (p.at)
		reader_refuse(f->r, "InvalidDocument", p, "is %.60s: use none, report or enforce",
			json_text(f->r->a, p.at));
}

static void read_only_mode_read(const struct setting *f, struct place p, enum read_only_mode *ret)
{
	if (str_eq(json_str(p.at), "allow"))
		*ret = READ_ONLY_ALLOW;
	else if (str_eq(json_str(p.at), "refuse"))
		*ret = READ_ONLY_REFUSE;
	else if (p.at)
		reader_refuse(f->r, "InvalidDocument", p, "is %.60s: use allow or refuse",
			json_text(f->r->a, p.at));
	else if (f->r->is_after_policies) /* an override may have removed the API's own value */
		*ret = READ_ONLY_UNSET;
}

bool validation_asks_for_checks(const struct json *value)
{
	json_foreach (mode, value)
		if (!str_eq(json_str(mode), "none") && !str_eq(json_str(mode), "allow"))
			return true;
	return false;
}

/* Warns if the API itself asks for checks. A policy's value concerns other APIs, too. */
static void only_routes_warn(const struct setting *f)
{
	const struct place own = place_get(f->r, f->m->fields, "validation");

	if (validation_asks_for_checks(own.at))
		reader_warn(f->r, "NotSupported", own,
			"has no effect, because routes have no schemas; describe the operations in a document, or remove the setting");
}

void validation_read(const struct setting *f)
{
	static const char *const known[] = { "requests", "responses", "readOnly" };
	struct contract_validation *to =
		f->op ? &f->op->contract.validation : &f->m->contract.validation;

	if (!json_is_object(f->p.at))
		reader_refuse(f->r, "InvalidDocument", f->p,
			"expected {requests: enforce, responses: report}");
	fields_check(f->r, f->p, known, ARRAY_LEN(known));
	level_read(f, place_get(f->r, f->p, "requests"), &to->requests);
	level_read(f, place_get(f->r, f->p, "responses"), &to->responses);
	read_only_mode_read(f, place_get(f->r, f->p, "readOnly"), &to->read_only);
	if (!f->op && f->m->is_stub)
		only_routes_warn(f);
}

void validation_check_json_types(const struct setting *f)
{
	bool ok = json_is_array(f->p.at);

	json_foreach (v, f->p.at)
		ok = ok && json_is_str(v) && body_type_ok(json_str(v));
	if (!ok)
		value_refuse(
			f->r, f->p, "a list of media types in lower case, such as [text/plain]");
}

const struct json *validation_remainder(struct arena *a, const struct setting_pair *pair)
{
	struct json *rest = json_dup(a, pair->weak);

	if (pair->has_two_authors && json_get(pair->strong, "requests") &&
		str_eq(json_get_str(rest, "readOnly"), "allow"))
		json_remove(rest, "readOnly");
	return rest;
}
