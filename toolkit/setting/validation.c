#include "toolkit/setting/validation.h"

#include "lib/base/str.h"
#include "lib/json/json.h"
#include "toolkit/lint/spelling.h"
#include "toolkit/openapi/model.h"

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

static void source_read(const struct setting *f, struct place p, struct contract_validation *ret)
{
	static const char *const known[] = { "requests", "responses" };

	if (!p.at)
		return;
	if (!json_is_object(p.at))
		reader_refuse(f->r, "InvalidDocument", p,
			"expected {requests: enforce, responses: report}");
	fields_check(f->r, p, known, ARRAY_LEN(known));
	level_read(f, place_get(f->r, p, "requests"), &ret->requests);
	level_read(f, place_get(f->r, p, "responses"), &ret->responses);
}

void validation_read(const struct setting *f)
{
	if (!f->op) {
		source_read(f, f->p, &f->m->contract.validation);
		return;
	}
	/* By member, so that a rule for responses does not undo an earlier one for requests. */
	vec_foreach (const struct model_rule *, rule, &f->op->rules)
		source_read(
			f, place_get(f->r, rule->place, "validation"), &f->op->contract.validation);
	source_read(f, f->p, &f->op->contract.validation);
	stage_need_raise(&f->m->need, 3, place_settle(f->r, f->p).path);
}
