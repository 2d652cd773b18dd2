#include "gateway/core/http/backend_path.h"

#include "gateway/core/contract/finish.h"
#include "gateway/core/http/reading.h"
#include "gateway/core/http/segment.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"

enum {
	/* Exceeds what the longest request and template can give, so that no path is cut short. */
	MAX_TARGET_BYTES = 256 * 1024 * 1024,
};

/* Returns the segment with that number, from 1. */
static struct span segment_at(struct span path, uint32_t number)
{
	struct span segment = span_of("");

	for (; number > 0 && path.n > 0; number--)
		segment = segment_cut(&path);
	return segment;
}

static struct span segments_skip(struct span path, uint32_t n)
{
	for (; n > 0 && path.n > 0; n--)
		(void)segment_cut(&path);
	return path;
}

/* Returns the end of the caller's path that a final "*" stands for, with its first slash. */
static struct span rest_of(const struct backend_path *p, struct span path)
{
	return segments_skip(path, p->sources[p->n_sources - 1] - 1);
}

static struct span literal_encode(struct arena *a, struct span text)
{
	return route_forward(a, &(struct route){ .rest = text }, span_of(""));
}

static bool slash_is_kept(const struct backend_path *p, struct span path)
{
	return p->keeps_last_slash && path.n > 0 && path.at[path.n - 1] == '/';
}

struct span backend_path_apply(struct arena *a, const struct backend_path *p, struct span forward)
{
	const struct span path = span_before(forward, '?');
	const struct span query = span_from(forward, path.n);
	size_t n_parameters = 0;
	struct str s;

	str_init(&s, a, MAX_TARGET_BYTES);
	for (struct span left = span_of(p->template); left.n > 0;) {
		const struct span segment = segment_cut(&left);

		if (span_is(segment, "*")) {
			const struct span rest = rest_of(p, path);

			str_addn(&s, rest.at, rest.n);
			break;
		}
		const struct span text = segment_has_parameter(segment)
						 ? segment_at(path, p->sources[n_parameters++])
						 : literal_encode(a, segment);

		str_addc(&s, '/');
		str_addn(&s, text.at, text.n);
	}
	if (p->has_last_slash || slash_is_kept(p, path))
		str_addc(&s, '/');
	str_addn(&s, query.at, query.n);
	return (struct span){ s.ptr, s.len };
}

bool backend_path_prefixes(struct arena *a, const struct backend_path *p, struct span forward,
	struct path_prefixes *ret)
{
	if (!p || !str_ends(p->template, "/*"))
		return false;
	const struct span path = span_before(forward, '?');
	const struct span called = { path.at, path.n - rest_of(p, path).n };
	const struct span sent = backend_path_apply(a, p, called);

	*ret = (struct path_prefixes){ arena_dupn(a, called.at, called.n),
		arena_dupn(a, sent.at, sent.n) };
	return true;
}

/* Returns the value that the backend's path has for a segment of the caller's path. It is empty
 * unless there is exactly one. */
static struct span value_find(const struct backend_path *p, struct span path, uint32_t source)
{
	struct span found = span_of("");
	size_t n_parameters = 0;

	for (struct span left = span_of(p->template); left.n > 0 && path.n > 0;) {
		const struct span value = segment_cut(&path);

		if (!segment_has_parameter(segment_cut(&left)) ||
			p->sources[n_parameters++] != source)
			continue;
		if (found.n > 0 && (found.n != value.n || memcmp(found.at, value.at, value.n) != 0))
			return span_of("");
		found = value;
	}
	return found;
}

const char *backend_path_reverse(
	struct arena *a, const struct backend_path *p, const char *template, struct span path)
{
	struct span left = span_of(template);
	struct str s;

	str_init(&s, a, MAX_TARGET_BYTES);
	for (uint32_t number = 1; left.n > 0; number++) {
		const struct span segment = segment_cut(&left);

		if (span_is(segment, "*")) {
			const struct span rest = segments_skip(path,
				contract_template_segment(p->template, strchr(p->template, '\0')) -
					1);

			str_addn(&s, rest.at, rest.n);
			break;
		}
		const struct span text = segment_has_parameter(segment)
						 ? value_find(p, path, number)
						 : literal_encode(a, segment);

		if (text.n == 0 && segment.n > 0)
			return NULL;
		str_addc(&s, '/');
		str_addn(&s, text.at, text.n);
	}
	if (slash_is_kept(p, path))
		str_addc(&s, '/');
	return s.len > 0 ? s.ptr : "/";
}

struct span backend_path_of_call(
	struct arena *a, const struct contract_operation *op, const struct route *route)
{
	const struct span sent = route_forward(a, route, span_of(""));

	return op->backend_path ? backend_path_apply(a, op->backend_path, sent) : sent;
}

const char *backend_path_find_rival(
	struct arena *a, const struct contract_operation *op, const struct route *route)
{
	const struct span sent = backend_path_of_call(a, op, route);
	struct target t;
	const char *why;

	if (!target_read(a, sent.n > 0 ? sent : span_of("/"), &t, &why))
		return op->rivals->paths[0].template;
	t.path = span_of(arena_printf(a, "%s%.*s", op->rivals->prefix, (int)t.path.n, t.path.at));
	const struct contract_path *rival =
		reading_find_match(a, op->rivals->table, &t, op->route && target_needs_cut(&t));

	return rival ? rival->template : NULL;
}

static bool endpoint_has_url_without_path(const struct contract *c, size_t endpoint)
{
	for (size_t i = 0; endpoint != SIZE_MAX && i < c->endpoints[endpoint].n_urls; i++)
		if (!*c->targets[c->endpoints[endpoint].targets[i]].path)
			return true;
	return false;
}

bool backend_path_names_host(struct arena *a, const struct contract *c,
	const struct contract_operation *op, const struct route *route)
{
	return !op->fixed_response &&
	       span_starts_nocase(backend_path_of_call(a, op, route), "//") &&
	       (endpoint_has_url_without_path(c, op->endpoint) ||
		       endpoint_has_url_without_path(c, op->sandbox));
}

/* ---- loading ---- */

bool backend_path_finish(struct loader *l, void *object)
{
	const struct backend_path *p = object;
	size_t n_parameters = 0;

	if (!contract_template_ok(p->template, l->err))
		return err_wrap(l->err, "template");
	for (struct span left = span_of(p->template); left.n > 0;)
		n_parameters += segment_has_parameter(segment_cut(&left));
	n_parameters += str_ends(p->template, "/*");
	return n_parameters == p->n_sources ||
	       field_bad(l, "sources", "a segment for each parameter");
}

bool backend_rivals_finish(struct loader *l, void *object)
{
	struct backend_rivals *rivals = object;

	if (!contract_base_path_ok(rivals->prefix, l->err))
		return err_wrap(l->err, "prefix");
	for (size_t i = 0; i < rivals->n_paths; i++)
		if (!contract_template_ok(rivals->paths[i].template, l->err))
			return field_within(l->err, "paths", i);
	rivals->table = route_table_of_paths(l->a, rivals->paths, rivals->n_paths);
	return true;
}
