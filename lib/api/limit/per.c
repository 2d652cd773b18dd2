#include "lib/api/limit/per.h"

#include <arpa/inet.h>

#include "lib/api/finding.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

enum {
	MAX_NAME = 1024,
	MAX_VALUE = 256, /* OpenID Connect allows a subject 255 characters */
	MAX_OVERRIDES = 1000,
};

struct per {
	const char *claim;
	const char *header;
	bool address;
};

const struct field per_fields[] = {
	{ "claim", offsetof(struct per, claim), FIELD_STRING, 0, 0, 0 },
	{ "header", offsetof(struct per, header), FIELD_STRING, 0, 0, 0 },
	{ "address", offsetof(struct per, address), FIELD_BOOL, 0, 0, 0 },
};

const struct field override_fields[] = {
	{ "value", offsetof(struct policy_override, value), FIELD_STRING, FIELD_REQUIRED, 0, 0 },
	{ "limit", offsetof(struct policy_override, count), FIELD_INT, FIELD_REQUIRED, 1,
		INT64_MAX },
	{ "cost", offsetof(struct policy_override, cost), FIELD_INT, 0, 1, POLICY_MAX_COST },
};

/* Reads the field `per`, which gives each value of a claim, each value of a header, or each client
 * address its own counter. */
static void subject_read(
	struct findings *f, const char *path, const struct json *o, struct policy *ret)
{
	static const char letters[] =
		"abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_";
	struct per w = { 0 };

	fields_read(f, path, o, per_fields, ARRAY_LEN(per_fields), &w);
	/* Exactly one of the three fields must be set. */
	if ((w.claim != NULL) + (w.header != NULL) + w.address != 1) {
		finding_add(f, FINDING_INVALID_FIELD, path,
			"is %.80s, expected exactly one of {claim: NAME}, {header: NAME} and {address: true}",
			json_text(f->arena, o));
		return;
	}
	ret->per = w.claim ? POLICY_PER_CLAIM : w.header ? POLICY_PER_HEADER : POLICY_PER_ADDRESS;
	ret->per_name = w.claim ? w.claim : w.header;
	if (ret->per_name && strlen(ret->per_name) > MAX_NAME)
		finding_add(f, FINDING_INVALID_FIELD, path,
			"the name is longer than %d bytes; shorten it", MAX_NAME);
	else if (w.header && w.header[strspn(w.header, letters)] != '\0')
		finding_add(f, FINDING_INVALID_FIELD, field_path(f, path, "header"),
			"is \"%.64s\", expected a header name of letters, digits, \"-\" and \"_\"",
			w.header);
}

/* Returns a key that is the same for all addresses that share a counter, such as those of one IPv6
 * /64. Returns NULL if the text is not an IP address. */
static const char *address_counter(struct arena *a, const char *text)
{
	char buffer[INET6_ADDRSTRLEN];
	struct in6_addr address;

	if (inet_pton(AF_INET, text, &address) == 1)
		return text;
	if (inet_pton(AF_INET6, text, &address) != 1)
		return NULL;
	/* An address such as ::ffff:192.0.2.7 counts as the IPv4 address in its last four bytes. */
	if (IN6_IS_ADDR_V4MAPPED(&address))
		return arena_dup(
			a, inet_ntop(AF_INET, &address.s6_addr[12], buffer, sizeof(buffer)));
	memset(&address.s6_addr[8], 0, 8);
	return arena_dup(a, inet_ntop(AF_INET6, &address, buffer, sizeof(buffer)));
}

/* Checks the value of an override, and refuses two overrides for one counter. `counters` is the set
 * of counter keys seen so far, to which this value's key is added. */
static void value_check(struct findings *f, const char *path, const struct policy *p,
	const char *value, struct json *counters)
{
	const char *counter =
		p->per == POLICY_PER_ADDRESS ? address_counter(f->arena, value) : value;

	if (strlen(value) > MAX_VALUE)
		finding_add(f, FINDING_INVALID_FIELD, path, "is longer than %d bytes; shorten it",
			MAX_VALUE);
	else if (!counter)
		finding_add(f, FINDING_INVALID_FIELD, path,
			"is \"%.64s\", expected one IP address, such as 192.0.2.7", value);
	else if (json_get(counters, counter))
		finding_add(f, FINDING_INVALID_FIELD, path,
			"\"%.64s\" has the same counter as an earlier override; remove one of them",
			value);
	else
		json_append(f->arena, counters, counter, json_null(f->arena));
}

static void overrides_read(
	struct findings *f, const char *path, const struct json *list, struct policy *ret)
{
	struct json *counters = json_object(f->arena);

	if (!json_is_array(list) || json_len(list) > MAX_OVERRIDES) {
		finding_add(f, FINDING_INVALID_FIELD, path,
			"expected a list of up to %d entries such as {value: customer-42, limit: 1000}",
			MAX_OVERRIDES);
		return;
	}
	ret->overrides = arena_alloc(f->arena, (json_len(list) + 1) * sizeof(*ret->overrides));
	json_foreach (v, list) {
		const char *at = arena_printf(f->arena, "%s[%zu]", path, ret->n_overrides);
		struct policy_override *o = &ret->overrides[ret->n_overrides++];

		fields_read(f, at, v, override_fields, ARRAY_LEN(override_fields), o);
		if (o->value)
			value_check(f, field_path(f, at, "value"), ret, o->value, counters);
		if (o->cost > 0 && ret->cost == 0)
			finding_add(f, FINDING_INVALID_FIELD, field_path(f, at, "cost"),
				"needs a limit on cost that it replaces; add cost: {limit: NUMBER}");
	}
}

/* Checks that the APIs of a namespace can share the counters of a plan. */
static void shared_plan_check(struct findings *f, const char *path, const struct policy *p)
{
	if (str_eq_nocase(p->name, POLICY_DEFAULT) ||
		str_eq_nocase(p->name, POLICY_UNAUTHENTICATED))
		finding_add(f, FINDING_INVALID_FIELD, path,
			"is not allowed for \"%s\", which limits the callers without a plan in each API; remove countTogether",
			p->name);
	else if (p->time_unit && policy_period_s(p) < POLICY_QUOTA_S)
		finding_add(f, FINDING_INVALID_FIELD, path,
			"needs a period of an hour or more in a plan, but the period is %lld %s; lengthen it, and use burst for the short limit",
			(long long)p->unit_time, p->time_unit);
}

static void counting_read(struct findings *f, const char *path, const struct json *from,
	enum policy_list list, struct policy *ret)
{
	static const struct field field = { "countTogether", 0, FIELD_BOOL, 0, 0, 0 };
	bool is_together = false;

	fields_read(f, path, from, &field, 1, &is_together);
	ret->counting = is_together ? POLICY_COUNTS_TOGETHER : POLICY_COUNTS_APART;
	path = field_path(f, path, "countTogether");
	if (is_together && list == POLICY_SUBSCRIPTION)
		shared_plan_check(f, path, ret);
	if (is_together && list == POLICY_APPLICATION)
		finding_add(f, FINDING_INVALID_FIELD, path,
			"needs type advance or subscription; change the type, or remove countTogether");
}

void per_read(struct findings *f, const char *path, const struct json *from, enum policy_list list,
	struct policy *ret)
{
	const bool has_per = field_given(from, "per");

	if (field_given(from, "countTogether"))
		counting_read(f, path, from, list, ret);
	if (has_per)
		subject_read(f, field_path(f, path, "per"), json_get(from, "per"), ret);
	if (has_per && (list == POLICY_APPLICATION || list == POLICY_SUBSCRIPTION))
		finding_add(f, FINDING_INVALID_FIELD, field_path(f, path, "per"),
			"needs type advance, because the other types count for each caller already; change the type, or remove per");
	if (field_given(from, "overrides"))
		overrides_read(
			f, field_path(f, path, "overrides"), json_get(from, "overrides"), ret);
	if (ret->n_overrides > 0 && !has_per)
		finding_add(f, FINDING_INVALID_FIELD, field_path(f, path, "overrides"),
			"needs per, which names what the values are; add per: {claim: sub}");
	if (ret->n_overrides > 0 && ret->per == POLICY_PER_HEADER)
		finding_add(f, FINDING_INVALID_FIELD, field_path(f, path, "overrides"),
			"is not allowed with per.header, because callers choose that value; use per.claim");
}

void per_put(struct arena *a, const struct policy *p, struct json *to)
{
	struct json *list;

	if (p->counting != POLICY_COUNTING_UNSET)
		json_set_bool(a, to, "countTogether", p->counting == POLICY_COUNTS_TOGETHER);
	if (p->per == POLICY_PER_ADDRESS)
		json_set_bool(a, json_sub(a, to, "per"), "address", true);
	else if (p->per != POLICY_PER_NOTHING)
		json_set_str(a, json_sub(a, to, "per"),
			p->per == POLICY_PER_CLAIM ? "claim" : "header", p->per_name);
	if (p->n_overrides == 0)
		return;
	list = json_array(a);
	for (size_t i = 0; i < p->n_overrides; i++) {
		const struct policy_override *o = &p->overrides[i];
		struct json *entry = json_format(a, "{'value':%s,'limit':%l}", o->value, o->count);

		if (o->cost > 0)
			json_set_int(a, entry, "cost", o->cost);
		json_add(list, entry);
	}
	json_set(a, to, "overrides", list);
}
