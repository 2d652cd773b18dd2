#include "compiler/setting/authorization.h"

#include "compiler/setting/value.h"
#include "gateway/core/auth/authorization.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

static void url_read(struct reader *r, struct place p, struct contract_authorization *service)
{
	struct err err;

	service->url = json_str(p.at);
	if (!service->url)
		value_refuse(r, p, "a URL such as http://opa:8181/v1/data/orders");
	else if (!contract_target_parse(r->a, service->url, &service->target, &err))
		reader_refuse(r, "InvalidSetting", p, "%s", err.msg);
}

static void headers_read(struct reader *r, struct place p, struct contract_words *ret)
{
	size_t i = 0;

	if ((json_is_array(p.at) && json_len(p.at) == 0) ||
		!value_is_list(r, p, AUTHORIZATION_MAX_HEADERS, "[X-Tenant]"))
		return;
	ret->at = arena_alloc(r->a, json_len(p.at) * sizeof(*ret->at));
	json_foreach (v, p.at) {
		const struct place at = place_element(r, p, i++, v);
		const char *name = json_str(v);

		if (!name)
			value_refuse(r, at, "a header name");
		else if (authorization_header_error(name))
			reader_refuse(r, "InvalidSetting", at, "\"%.60s\" %s", name,
				authorization_header_error(name));
		else
			ret->at[ret->n++] = str_lower(r->a, name);
	}
}

void authorization_read_setting(const struct setting *s)
{
	static const char *const known[] = { "url", "timeoutMs", "headers", NULL };
	const struct place timeout = place_get(s->r, s->p, "timeoutMs");
	struct contract_authorization *service = arena_alloc(s->r->a, sizeof(*service));

	if (!value_is_object(s->r, s->p, known))
		return;
	url_read(s->r, place_get(s->r, s->p, "url"), service);
	service->timeout_ms = timeout.at ? value_integer(s->r, timeout, 1, AUTHORIZATION_MAX_MS)
					 : AUTHORIZATION_DEFAULT_MS;
	headers_read(s->r, place_get(s->r, s->p, "headers"), &service->headers);
	s->m->contract.authorization = service;
}
