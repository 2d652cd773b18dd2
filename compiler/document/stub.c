#include "compiler/document/stub.h"

#include "compiler/openapi/model.h"
#include "compiler/setting/setting.h"
#include "compiler/setting/value.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

char *stub_text(struct arena *a, const char *api)
{
	return json_text(a,
		json_format(a,
			"{'openapi':'3.0.3','info':{'title':%s,'version':'v1'},'x-apim-stub':true,"
			"'x-wso2-basePath':'/','paths':{}}",
			api));
}

static void default_apply(const struct setting *stub, const struct setting_row *row)
{
	const char *text = row->defaults.without_document;
	struct setting s = *stub;

	if (row->defaults.apply_without_document) {
		row->defaults.apply_without_document(s.m);
		return;
	}
	if (row->flag > 0 || row->traffic_flag > 0)
		s.p.at = json_boolean(s.r->a, str_eq(text, "true"));
	else
		s.p.at = json_string(s.r->a, text);
	setting_read(row, &s);
}

void stub_read(const struct setting *s)
{
	if (!value_flag(s->r, s->p))
		return;
	if (json_first(json_get(s->r->root, "paths"))) {
		reader_refuse(s->r, "InvalidDocument", s->p,
			"marks the document that the operator generates for routes, which has no paths; remove it");
		return;
	}
	s->m->is_stub = true;
	/* Nobody has written the stub, so messages name neither it nor its lines. */
	s->r->document = "";
	s->r->lines = NULL;
	s->m->contract.has_only_routes = true;
	/* The defaults for documents would break ordinary web applications. */
	for (size_t i = 0; i < s->m->n_settings; i++)
		if (s->m->settings[i].defaults.without_document)
			default_apply(s, &s->m->settings[i]);
}
