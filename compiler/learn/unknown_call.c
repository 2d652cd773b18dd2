/* The request is first matched against the document's paths, to find the longest known prefix.
 * There are then two explanations for the rest. With /files/{name} in the document, /files/a/b.txt
 * probably means that `name` contains slashes, so the proposal "marks" it as a multi-segment
 * parameter. With /jobs/{id}, /jobs/17/log is probably a missing operation. */
#include "compiler/learn/unknown_call.h"

#include <ctype.h>

#include "gateway/core/http/segment.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

enum {
	COMPLETE_MATCH_BONUS = UINT16_MAX, /* outweighs the score of any partial match */
	MIN_ID_DIGITS = 4,		   /* so that "sha256" is not taken for an id */
	MIN_RANDOM_ID = 16, /* a segment this long counts as an id if it has two digits */
};

/* The leading segments of a request's path that match a path of the document. If /jobs/17/log is
 * matched against /jobs/{id}, `last` is "/17/log" and `rest` is "/log". */
struct prefix {
	const struct model_path *path;
	size_t n;	  /* the matched bytes of the path's template */
	const char *last; /* the request's path from the last matched segment on */
	const char *rest; /* the unmatched rest of the request's path */
	size_t score;
};

static struct span segment_first(const char *path)
{
	return (struct span){ path + 1, strcspn(path + 1, "/") };
}

/* Matches as much of the request's path as possible. A complete match scores highest, then one with
 * more segments, then one with more literal segments. */
static struct prefix prefix_match(const struct model_path *path, const char *request_path)
{
	struct prefix p = { .path = path, .last = request_path, .rest = request_path };

	for (uint32_t i = 1; path->template[p.n] && *p.rest; i++) {
		const char *tail = path->template + p.n;
		const struct span pattern = segment_first(tail), value = segment_first(p.rest);
		/* path->spanning is the number of the segment with a multi-segment parameter. */
		const bool takes_all =
			span_is(pattern, "*") ||
			(i == path->spanning &&
				segments_match_spanning(span_of(tail), span_of(p.rest)));

		if (!takes_all && !segment_matches(pattern, value))
			break;
		p.last = p.rest;
		/* One more matched segment outweighs all of the extra points below. */
		p.score += CONTRACT_MAX_SEGMENTS;
		if (takes_all) {
			const uint32_t n_later_segments =
				contract_template_segment(tail, strchr(tail, '\0')) - 1;

			p.n += strlen(tail);
			p.rest += strlen(p.rest);
			p.score += n_later_segments;
		} else {
			p.n += pattern.n + 1;
			p.rest += value.n + 1;
			if (!segment_has_parameter(pattern))
				p.score++;
		}
	}
	if (path->template[p.n] == '\0' && *p.rest == '\0')
		p.score += COMPLETE_MATCH_BONUS;
	return p;
}

/* ---- a new operation ---- */

/* Guesses whether a segment is an id, such as "17", "job-17", a UUID, a digest, or text that a
 * template cannot contain. "v1.0" is not. */
static bool segment_is_id(struct span s)
{
	const bool is_version = s.n > 1 && *s.at == 'v' && isdigit((unsigned char)s.at[1]);
	size_t n_digits = 0;

	for (const char *c = s.at; c < s.at + s.n; c++) {
		const size_t digit_run = strspn(c, "0123456789");

		if (!isalnum((unsigned char)*c) && !strchr("-._~:$", *c))
			return true;
		/* A number with no letter or digit on either side is an id, as in "job-17". Reading
		 * c[-1] is safe, because a slash precedes the segment. */
		if (digit_run > 0 && !is_version && !isalnum((unsigned char)c[-1]) &&
			!isalnum((unsigned char)c[digit_run]))
			return true;
		if (digit_run > 0)
			n_digits++;
	}
	return n_digits >= (s.n < MIN_RANDOM_ID ? MIN_ID_DIGITS : 2);
}

/* Builds a path template from the matched prefix and the rest of the request's path. Ids become
 * parameters, so /jobs/17/log gives /jobs/{id}/log. */
static const char *template_from_request(struct arena *a, struct prefix p)
{
	const char *template = arena_dupn(a, p.path->template, p.n);

	for (const char *c = p.rest; *c; c += segment_first(c).n + 1) {
		const struct span s = segment_first(c);
		const char *name = "{id}";

		for (int i = 2; strstr(template, name); i++)
			name = arena_printf(a, "{id%d}", i);
		template = arena_printf(
			a, "%s/%s", template, segment_is_id(s) ? name : arena_dupn(a, s.at, s.n));
	}
	return template;
}

/* Declares a path parameter of type string. `brace` points to its "{name}" in a template. */
static struct json *parameter_declare(const struct reader *r, const char *brace)
{
	return json_format(r->a, "{'name':%s,'in':'path','required':true,%s:%j}",
		arena_dupn(r->a, brace + 1, strcspn(brace + 1, "}")),
		r->swagger2 ? "type" : "schema",
		json_format(r->a, r->swagger2 ? "'string'" : "{'type':'string'}"));
}

/* Returns an overlay action that adds an operation. `key` is its method in lower case. */
static struct json *operation_declare(const struct reader *r, const struct model_path *closest,
	const char *key, const char *template)
{
	struct json *op = json_format(r->a, "{'responses':{'default':{'description':'any'}}}");
	struct json *parameters = json_array(r->a);

	for (const char *c = strchr(template, '{'); c; c = strchr(c + 1, '{'))
		json_add(parameters, parameter_declare(r, c));
	json_set(r->a, op, "parameters", json_first(parameters) ? parameters : NULL);
	/* If only the method is new, extend the existing path item. */
	if (str_eq(template, closest->template) && closest->operations.n > 0)
		return proposal_update(r,
			((const struct model_operation *)closest->operations.at[0])->item.at,
			json_format(r->a, "{%s:%j}", key, op));
	return json_format(r->a, "{'target':'$.paths','update':{%s:{%s:%j}}}", template, key, op);
}

/* ---- a parameter with several segments ---- */

/* Adds an action that lets the parameter at that offset span segments. Returns false if the
 * parameter cannot contain slashes. */
static bool parameter_mark(
	const struct reader *r, const struct model_path *path, size_t offset, struct json *actions)
{
	const struct model_operation *op = path->operations.at[0];
	struct json *declared = parameter_declare(r, path->template + offset);

	if (path->spanning || str_ends(path->template, "/*"))
		return false;
	vec_foreach (const struct model_parameter *, p, &op->parameters)
		if (p->in == PARAMETER_IN_PATH && str_eq(p->name, json_get_str(declared, "name"))) {
			json_add(actions,
				proposal_update(r, p->place.at,
					json_format(r->a, "{%s:true}", EXTENSION_MULTI_SEGMENT)));
			return !str_eq(json_get_str(p->schema.at, "type"), "integer");
		}
	/* The document does not declare the parameter, so add it to the path item. */
	json_set_bool(r->a, declared, EXTENSION_MULTI_SEGMENT, true);
	json_add(actions, proposal_update(r, op->item.at,
				  json_format(r->a, "{'parameters':[%j]}", declared)));
	return true;
}

/* Returns actions that mark the prefix's last parameter as multi-segment in all paths with that
 * prefix. Returns NULL if the request is more likely meant for a subresource. */
static struct json *multi_segment_propose(
	const struct reader *r, const struct model *m, enum method method, struct prefix p)
{
	/* For example, the stem "/files/{name}" has the last segment "/{name}". */
	const char *stem = arena_dupn(r->a, p.path->template, p.n);
	const char *last_segment = str_lower(r->a, strrchr(stem, '/'));
	struct json *actions = json_array(r->a);
	bool matches_inner_parameter = false, matches_final_parameter = false;

	if (!*p.rest || !last_segment || !str_starts(last_segment, "/{"))
		return NULL;
	vec_foreach (const struct model_path *, path, &m->paths) {
		const size_t offset = p.n - strlen(last_segment);

		/* Add an action for each path with the prefix. Then skip the path unless it would
		 * match the request with that action applied. */
		if (!str_starts(path->template, stem) || path->operations.n == 0 ||
			!parameter_mark(r, path, offset + 1, actions) ||
			!segments_match_spanning(span_of(path->template + offset), span_of(p.last)))
			continue;
		/* The parameter is an inner one if the template continues after the prefix. */
		vec_foreach (const struct model_operation *, op, &path->operations) {
			matches_inner_parameter |= op->method == method && path->template[p.n];
			matches_final_parameter |= op->method == method && !path->template[p.n];
		}
	}
	/* A final parameter matches any longer path, so require more evidence: no other path has
	 * this prefix, its name contains "path", or the request seems to name a file. */
	matches_final_parameter &=
		json_len(actions) == 1 || strstr(last_segment, "path") || strchr(p.rest, '.');
	/* A parameter such as {jobId} is unlikely to contain slashes. */
	if (str_ends(last_segment, "id}"))
		return NULL;
	return matches_inner_parameter || matches_final_parameter ? actions : NULL;
}

struct proposal unknown_call_propose(
	struct arena *a, const struct model *m, const char *method, const char *path)
{
	const bool has_trailing_slash = path[1] != '\0' && str_ends(path, "/");
	const char *request_path = arena_dupn(a, path, strlen(path) - (has_trailing_slash ? 1 : 0));
	const char *key = str_lower(a, method);
	struct prefix best = { .path = m->paths.at[0], .last = request_path, .rest = request_path };
	struct reader r = m->reader;
	struct json *new_operation, *multi_segment_actions;
	const char *template, *text;
	struct err ignored;

	r.a = a;
	vec_foreach (const struct model_path *, other, &m->paths) {
		const struct prefix p = prefix_match(other, request_path);

		best = p.score > best.score ? p : best;
	}
	template = template_from_request(a, best);
	text = arena_printf(a, "%.20s %s", method, template);
	if (model_method_of(&r, key) == METHOD_OTHER || !contract_template_ok(template, &ignored))
		return (struct proposal){ .text = text };
	new_operation = operation_declare(&r, best.path, key, template);
	multi_segment_actions = multi_segment_propose(&r, m, model_method_of(&r, key), best);
	if (!multi_segment_actions)
		return (struct proposal){ text, .actions = json_format(a, "[%j]", new_operation) };
	text = arena_printf(a, "%.*s with several segments", (int)best.n, template);
	return (struct proposal){ text, multi_segment_actions, "If it is an operation of its own",
		.alternative = new_operation };
}
