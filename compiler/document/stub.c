#include "compiler/document/stub.h"

#include "compiler/openapi/model.h"
#include "compiler/setting/row.h"
#include "compiler/setting/value.h"
#include "lib/json/json.h"

char *stub_text(struct arena *a, const char *api)
{
	return json_text(a,
		json_format(a,
			"{'openapi':'3.0.3','info':{'title':%s,'version':'v1'},'x-apim-stub':true,"
			"'x-wso2-basePath':'/','paths':{}}",
			api));
}

void stub_read(const struct setting *s)
{
	struct contract_api *api = &s->m->contract;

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
	api->has_only_routes = true;
	/* The defaults for documents would break ordinary web applications. */
	api->errors = ERRORS_PROBLEM;
	api->allows_encoded_slashes = true;
	api->allows_encoded_semicolons = true;
}
