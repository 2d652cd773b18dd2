/* Lists the lines that the command `explain` prints for an operation, in their order. */
#include "compiler/explain/lines.h"

#include "compiler/explain/access.h"
#include "compiler/explain/settings.h"
#include "gateway/core/forward.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

/* Adds the defaults of an API without a document, unless a field or a policy replaces them. */
static void stub_defaults_add(const struct line_writer *w)
{
	struct model *m = w->subject->m;

	for (size_t i = 0; m->is_stub && i < m->n_settings; i++) {
		const struct setting_row *row = &m->settings[i];
		const char *value = row->defaults.without_document;

		if (value && !row->defaults.apply_without_document && !root_merge(w, row).value)
			line_add(w, row->field, value, "the default without a document");
	}
}

/* Adds the settings that do not come from a field of the API. */
static void others_add(const struct line_writer *w)
{
	static const char *const of_root[] = { "x-wso2-mutual-ssl", "x-wso2-transports" };
	const struct explained *subject = w->subject;
	const struct contract_validation modes =
		validation_of(&subject->m->contract, &subject->op->contract);
	const struct model_script *hooks[] = { subject->m->hooks.request,
		subject->op->hooks.request, subject->op->hooks.response,
		subject->m->hooks.response };
	const size_t n_request_hooks = 2; /* they come first in `hooks` */
	const bool has_schemas = !subject->op->route;

	if (has_schemas && subject->settings->validate_requests &&
		modes.requests == VALIDATION_COMPATIBLE)
		line_add(w, "validation", "requests: on", "apim-config, enableRequestValidation");
	if (has_schemas && subject->settings->validate_responses &&
		modes.responses == VALIDATION_COMPATIBLE)
		line_add(w, "validation", "responses: on", "apim-config, enableResponseValidation");
	for (size_t i = 0; i < ARRAY_LEN(hooks); i++)
		if (hooks[i])
			line_add(w, "hook", i < n_request_hooks ? "request" : "response",
				place_text(w, hooks[i]->place));
	for (size_t i = 0; i < ARRAY_LEN(of_root); i++) {
		const struct place p = place_get(w->r, w->root, of_root[i]);

		if (p.at)
			line_add(w, of_root[i], value_text(w->a, p.at), place_text(w, p));
	}
}

static void backends_add(const struct line_writer *w)
{
	const struct contract *c = w->subject->contract;
	const struct verdict any_call = { .forward = span_of(w->subject->op->template),
		.operation = w->subject->compiled };
	const struct contract_endpoint *e;
	const char *source;

	if (!w->subject->op->production) {
		line_add(w, "backend",
			w->subject->op->is_mocked ? "the document's examples" : "only a sandbox",
			place_text(w, w->subject->op->place));
		return;
	}
	e = &c->endpoints[w->subject->compiled->endpoint];
	source = place_text(w, w->subject->op->production->place);
	/* The backend's timeout and retries apply only if the operation has none of its own. */
	if (e->timeout_ms > 0 && w->subject->compiled->timeout_ms == 0)
		line_add(w, "timeoutSeconds", arena_printf(w->a, "%g", e->timeout_ms / 1000.0),
			source);
	if (e->retries > 0 && w->subject->compiled->attempts == 0)
		line_add(w, "retries", arena_printf(w->a, "%u", e->retries), source);
	for (size_t i = 0; i < e->n_urls; i++) {
		const struct contract_target *t = &c->targets[e->targets[i]];
		const struct model_target *written = w->subject->op->production->targets.at[i];
		const struct span target = verdict_backend_target(
			w->a, w->subject->call ? w->subject->call : &any_call, t);
		const char *text = arena_printf(w->a, "%s://%s%.*s", t->tls ? "https" : "http",
			t->authority, (int)target.n, target.at);

		if (e->n_weights > 1)
			text = arena_printf(w->a, "%s, weight %u", text, e->weights[i]);
		/* A "when" sends the calls with a certain header to the URL with that index. */
		for (size_t k = 0; k < e->n_whens; k++)
			if (e->whens[k].url == i)
				text = text_join(
					w->a, text, ", for the header ", e->whens[k].header);
		/* If the URL in use is not the written one, a variable has overridden it. */
		line_add(w, "backend", text,
			written->url && !str_eq(written->url, e->urls[i])
				? "spec.environmentVariables"
				: source);
	}
}

struct json *explained_lines(const struct explained *subject)
{
	const struct model_route *route = subject->op->route;
	struct reader *r = &subject->m->reader;
	const struct line_writer w = { r->a, subject, r, { .path = "", .at = r->root },
		json_array(r->a) };

	line_add(&w, route ? "route" : "operation", route ? route->name : subject->op->id,
		place_text(&w, subject->op->place));
	if (route && route->takes_undocumented)
		line_add(&w, "undocumented", "true", place_text(&w, subject->op->place));
	if (!subject->compiled) {
		line_add(&w, "hidden", "true", source_text(&w, subject->op, "x-apim-hidden", ""));
		return w.lines;
	}
	access_lines_add(&w);
	for (size_t i = 0; i < subject->m->n_settings; i++) {
		const struct setting_row *row = &subject->m->settings[i];

		if (row->describe)
			row->describe(&w, row);
		else if (row->field)
			describe_value(&w, row);
	}
	stub_defaults_add(&w);
	others_add(&w);
	if (!subject->compiled->fixed_response)
		backends_add(&w);
	return w.lines;
}
