#include "compiler/setting/backend_path.h"

#include <ctype.h>

#include "compiler/openapi/pattern.h"
#include "compiler/setting/value.h"
#include "gateway/core/http/backend_path.h"
#include "gateway/core/http/segment.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

/* Records which segment of the operation's path supplies the parameter. */
static bool source_add(const struct setting *s, struct span parameter, struct backend_path *to)
{
	const char *name = arena_dupn(s->r->a, parameter.at, parameter.n);
	struct span left = span_of(s->op->template);

	if (!segment_is_parameter(parameter))
		return reader_refuse(s->r, "InvalidSetting", s->p,
			"has the segment \"%.100s\"; write a parameter as a whole segment, as in /orders/{id}",
			name);
	for (uint32_t number = 1; left.n > 0; number++)
		if (span_is(segment_cut(&left), name)) {
			to->sources[to->n_sources++] = number;
			return true;
		}
	return reader_refuse(s->r, "InvalidSetting", s->p,
		"has the parameter %.100s; use only parameters that are whole segments of %.200s",
		name, s->op->template);
}

/* Returns the first text that other gateways read as a parameter, or NULL. OData and FHIR have
 * segments such as "$count", so "$name" is suspect only if a parameter has been left out. */
static const char *foreign_parameter_find(const char *path, bool omits_parameter)
{
	for (const char *c = path + 1; *c; c++) {
		const unsigned char next = (unsigned char)c[1];

		if (*c == '$' &&
			(isdigit(next) || next == '(' || (omits_parameter && isalpha(next))))
			return c;
		if ((*c == ':' || *c == '<') && c[-1] == '/' && isalpha(next))
			return c;
	}
	return NULL;
}

static void syntax_check(const struct setting *s, const char *text, const struct backend_path *p)
{
	size_t n_parameters = 0;
	const char *found;

	for (const char *c = s->op->template; *c; c++)
		n_parameters += *c == '{';
	found = foreign_parameter_find(text, p->n_sources < n_parameters);
	if (found)
		reader_warn(s->r, "NotSupported", s->p,
			"\"%.100s\" is sent literally; write a parameter of %.200s as {name}, or %%%02X for a literal \"%c\"",
			arena_dupn(s->r->a, found, strcspn(found, "/")), s->op->template,
			(unsigned int)*found, *found);
}

/* Refuses a backendPath that lacks the "*" of the operation's path. */
static bool rest_refuse(const struct setting *s, const char *template)
{
	const char *suffix = strrchr(strrchr(template, '/'), '.');

	if (suffix && isalpha((unsigned char)suffix[1]))
		return reader_refuse(s->r, "InvalidSetting", s->p,
			"cannot send all calls of %.200s to one file, because it only replaces a prefix; remove it, and let the backend serve %.200s for the paths that it does not know",
			s->op->template, template);
	return reader_refuse(s->r, "InvalidSetting", s->p,
		"would drop the rest of %.200s, which takes any number of segments; write %.200s",
		s->op->template, pattern_suggest_prefix(s->r->a, template));
}

/* Checks that the backend's path ends with "*" if, and only if, the operation's does. */
static bool rest_read(const struct setting *s, struct backend_path *p)
{
	const char *own = s->op->template;

	if (str_ends(own, "/*") && !str_ends(p->template, "/*"))
		return rest_refuse(s, p->template);
	if (!str_ends(p->template, "/*"))
		return true;
	if (!str_ends(own, "/*") || p->has_last_slash)
		return reader_refuse(s->r, "InvalidSetting", s->p,
			"may have a * only at its end, and only for a path that ends with /*; remove it");
	p->sources[p->n_sources++] = contract_template_segment(own, strchr(own, '\0'));
	return true;
}

/* A route forwards both endings of its path, and a backend such as Django redirects between them.
 */
static bool last_slash_is_kept(const struct model_operation *op, const struct backend_path *p)
{
	return op->route && !str_ends(op->template, "/*") && !op->has_last_slash &&
	       !p->has_last_slash && !str_eq(op->template, "/") && !str_eq(p->template, "/");
}

void backend_path_read(const struct setting *s)
{
	struct arena *a = s->r->a;
	const char *text = json_str(s->p.at);
	char *template = text ? model_path_decode(a, text) : NULL;
	struct backend_path *p = arena_alloc(a, sizeof(*p));
	struct err err;

	if (!template || *template != '/' || strchr(template, '?') || strstr(template, "//")) {
		value_refuse(s->r, s->p, "a path such as /orders/{id} or /v1/*, without a query");
		return;
	}
	p->has_last_slash = template[1] && str_ends(template, "/");
	if (p->has_last_slash)
		template[strlen(template) - 1] = '\0';
	if (!contract_template_ok(template, &err)) {
		reader_refuse(s->r, "InvalidSetting", s->p, "is \"%.100s\": %s", text, err.msg);
		return;
	}
	p->template = template;
	p->sources = arena_alloc(a, CONTRACT_MAX_SEGMENTS * sizeof(*p->sources));
	for (struct span left = span_of(template); left.n > 0;) {
		const struct span segment = segment_cut(&left);

		if (segment_has_parameter(segment) && !source_add(s, segment, p))
			return;
	}
	syntax_check(s, text, p);
	if (!rest_read(s, p))
		return;
	p->keeps_last_slash = last_slash_is_kept(s->op, p);
	s->op->contract.backend_path = p;
	s->m->has_backend_paths = true;
}

void backend_paths_check(struct model *m)
{
	vec_foreach (const struct model_path *, p, &m->paths)
		vec_foreach (const struct model_operation *, op, &p->operations)
			if (op->contract.backend_path && p->spanning)
				reader_refuse(&m->reader, "InvalidSetting",
					setting_place(m, op, "x-apim-backend-path"),
					"cannot be used for %.200s, which takes any number of segments; put a prefix into the backend's URL instead",
					op->template);
}

const char *backend_template(const struct model_operation *op)
{
	return op->contract.backend_path ? op->contract.backend_path->template : op->template;
}

const char *backend_template_below(
	struct arena *a, const struct model_operation *op, const char *narrower)
{
	const struct backend_path *p = op->contract.backend_path;
	const char *moved = "";
	size_t n_sources = 0;

	if (!p)
		return narrower;
	for (struct span left = span_of(p->template); left.n > 0;) {
		const struct span segment = segment_cut(&left);
		struct span text = segment, rest = span_of(str_eq(narrower, "/") ? "" : narrower);

		if (segment_has_parameter(segment) || span_is(segment, "*")) {
			for (uint32_t i = p->sources[n_sources++]; i > 1; i--)
				(void)segment_cut(&rest);
			if (rest.n == 0)
				break;
			text = span_is(segment, "*") ? span_from(rest, 1) : segment_cut(&rest);
		}
		moved = arena_printf(a, "%s/%.*s", moved, (int)text.n, text.at);
	}
	return *moved ? moved : "/";
}
