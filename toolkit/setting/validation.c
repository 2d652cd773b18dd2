#include "toolkit/setting/validation.h"

#include "lib/base/str.h"
#include "lib/json/json.h"
#include "toolkit/lint/spelling.h"
#include "toolkit/openapi/model.h"

static void level_read(const struct setting *f, const char *key, enum validation_level *ret)
{
	const struct place p = place_get(f->r, f->p, key);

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

void validation_read(const struct setting *f)
{
	static const char *const known[] = { "requests", "responses" };

	if (!json_is_object(f->p.at))
		reader_refuse(f->r, "InvalidDocument", f->p,
			"expected {requests: enforce, responses: report}");
	fields_check(f->r, f->p, known, ARRAY_LEN(known));
	level_read(f, "requests", &f->m->contract.validation.requests);
	level_read(f, "responses", &f->m->contract.validation.responses);
}
