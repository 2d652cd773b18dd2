#include "compiler/compile/advice/key_notes.h"

#include "compiler/compile/requirement.h"
#include "compiler/setting/security.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"

/* Returns a Security of the operation that accepts API keys, or NULL. A Security that the inputs
 * lack may accept them, too. */
static const struct model_name *key_security_find(
	struct model *m, const struct toolkit_inputs *in, const struct model_operation *op)
{
	vec_foreach (const struct model_name *, n, &model_securities(m, op)->names) {
		const struct toolkit_security *s = security_of_name(m->reader.a, in, n);

		if (!s || security_is_key(s))
			return n;
	}
	return NULL;
}

static void scheme_note(struct reader *r, const struct model_name *scheme)
{
	static const char *const places[] = {
		[KEY_IN_HEADER] = "header",
		[KEY_IN_QUERY] = "query parameter",
		[KEY_IN_COOKIE] = "cookie",
	};

	reader_note(r, security_scheme_declared(r, scheme->name),
		arena_printf(r->a,
			"where the API accepts API keys, the %s \"%.100s\" is a credential, which the gateway checks and removes; "
			"if it is meant for the backend, update this scheme to {in: header, name: api_key} with an overlay",
			places[scheme->in], scheme->place_name));
}

static void operation_note(struct model *m, const struct toolkit_inputs *in,
	const struct model_operation *op, struct map *seen)
{
	struct arena *a = m->reader.a;
	const struct model_name *security = key_security_find(m, in, op);

	if (!security)
		return;
	vec_foreach (struct model_name *, scheme, &op->key_locations) {
		if (map_get(seen, span_of(scheme->name)))
			continue;
		map_set(a, seen, span_of(scheme->name), scheme);
		if (!key_locations_are_equal(
			    security_key_location(a, scheme), security_key_location(a, security)))
			scheme_note(&m->reader, scheme);
	}
}

void key_notes_add(const struct toolkit_inputs *in, struct model *m)
{
	struct map seen = { 0 };

	vec_foreach (const struct model_path *, p, &m->paths)
		vec_foreach (const struct model_operation *, op, &p->operations)
			if (op->key_locations.n > 0)
				operation_note(m, in, op, &seen);
}
