#include "tests/support/reports.h"

#include "compiler/bundle.h"
#include "compiler/document/stub.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/yaml/yaml.h"
#include "tests/support/unit.h"

struct toolkit_inputs inputs_of(
	struct arena *a, const char *schemes, const char *paths, const char *fields)
{
	static const char conf[] =
		"{securities: [{name: users, type: JWT, issuers: [issuer: 'https://u']}, "
		"{name: staff, type: JWT, issuers: [issuer: 'https://s']}, {name: partner, type: basic}, "
		"{name: jobs, type: apikey, consumers: true}, "
		"{name: policy_keys, type: apikey, consumers: true}]}";
	const char *text =
		arena_printf(a, "{%s%s}", paths ? "" : "backends: [url: 'http://t'], ", fields);
	struct toolkit_document *d = arena_alloc(a, sizeof(*d));
	struct toolkit_inputs in = { 0 };
	struct err err;

	d->name = "d";
	d->text =
		!paths ? stub_text(a, "t")
		       : arena_printf(a,
				 "{openapi: 3.0.0, info: {title: t, version: v1}, servers: [url: 'http://t/t'], "
				 "components: {securitySchemes: {%s}}, paths: {%s}}",
				 schemes, paths);
	d->n = strlen(d->text);
	assert_true(stage_read(a, conf, strlen(conf), &in, &err));
	in.documents = d;
	in.n_documents = 1;
	in.fields = yaml_parse(a, text, strlen(text), NULL, &err);
	assert_non_null(in.fields);
	return in;
}

void assert_reported(struct arena *a, const struct toolkit_diagnostics *found, const char *label,
	const char *expected)
{
	const char *text = "";

	vec_foreach (const struct toolkit_diagnostic *, d, &found->list)
		text = arena_printf(a, "%s%s\n", text, toolkit_diagnostic_text(a, d));
	if (*expected ? !strstr(text, expected) : *text != '\0')
		fail_msg("%s: expected \"%s\" in: %s", label, expected, text);
}
