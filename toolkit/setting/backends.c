#include "toolkit/setting/backends.h"

#include "lib/base/arena.h"
#include "lib/json/json.h"
#include "toolkit/openapi/endpoint.h"
#include "toolkit/setting/value.h"

static struct model_target *target_read(const struct setting *s, struct place entry)
{
	const struct place url = place_get(s->r, entry, "url");
	const struct place name = place_get(s->r, entry, "targetEndpoint");
	const struct place p = url.at ? url : name;
	const char *text = json_str(p.at);

	if (!url.at == !name.at)
		reader_refuse(s->r, "InvalidEndpoint", entry, "has %s; write one of them",
			url.at ? "both url and targetEndpoint" : "neither url nor targetEndpoint");
	else if (text && !strstr(text, "://") == !url.at)
		return endpoint_target_of(s->r, s->m, p, text);
	else if (url.at)
		reader_refuse(s->r, "InvalidEndpoint", p,
			"is not a URL with a scheme; write one such as http://orders:8000");
	else
		reader_refuse(s->r, "InvalidEndpoint", p,
			"is not the name of a TargetEndpoint; write a URL as url instead");
	return NULL;
}

void backends_read(const struct setting *s)
{
	static const char *const known[] = { "url", "targetEndpoint", "weight", NULL };
	struct model_endpoint *e;
	bool is_any_used = false;
	size_t i = 0;

	if (!value_is_list(s->r, s->p, CONTRACT_MAX_TARGETS, "[{url: \"http://orders:8000\"}]"))
		return;
	e = endpoint_of_root(s->r, s->m, s->p);
	e->contract.weights =
		arena_alloc(s->r->a, json_len(s->p.at) * sizeof(*e->contract.weights));
	json_foreach (v, s->p.at) {
		const struct place entry = place_element(s->r, s->p, i++, v);
		const struct place weight = place_get(s->r, entry, "weight");
		struct model_target *t =
			value_is_object(s->r, entry, known) ? target_read(s, entry) : NULL;

		is_any_used |= !t || json_get_int(v, "weight", 1) != 0;
		if (!t)
			continue;
		vec_add(s->r->a, &e->targets, t);
		e->contract.weights[e->contract.n_weights++] =
			weight.at ? value_integer(s->r, weight, 0, CONTRACT_MAX_WEIGHT) : 1;
	}
	if (!is_any_used)
		reader_refuse(s->r, "InvalidEndpoint", s->p,
			"all weights are 0; give at least one backend a higher weight");
	if (e->targets.n > 0)
		s->m->backends = e;
}

bool backends_are_given(struct model *m)
{
	return setting_place(m, NULL, "x-apim-backends").at != NULL;
}
