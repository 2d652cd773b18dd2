#include "compiler/setting/hosts.h"

#include "compiler/setting/value.h"
#include "lib/api/host.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

void hosts_read(struct model *m)
{
	struct reader *r = &m->reader;
	const struct place list = place_get(r, m->fields, FIELD_HOSTS);
	struct contract_words *hosts = &m->contract.hosts;
	size_t i = 0;

	if (!value_is_list(r, list, MAX_HOSTS, "[api.example.com]"))
		return;
	hosts->at = arena_alloc(r->a, json_len(list.at) * sizeof(*hosts->at));
	json_foreach (v, list.at) {
		const struct place p = place_element(r, list, i++, v);
		const char *name = host_normalize(r->a, json_str(v));

		if (!name)
			(void)value_refuse(r, p, host_expected(json_str(v), HOST_EXPECTED));
		else if (str_is_among(name, hosts->at, hosts->n))
			(void)value_refuse(r, p, "each host only once");
		else
			hosts->at[hosts->n++] = name;
	}
}
