#include "lib/api/host_fields.h"

#include "lib/api/finding.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

#define PATH "spec.hosts"

const struct field host_fields[] = {
	{ "name", offsetof(struct host, name), FIELD_STRING, FIELD_REQUIRED, 0, 0 },
	{ "tlsSecretName", offsetof(struct host, tls_secret), FIELD_STRING, FIELD_NAME, 0, 0 },
	{ "redirectTo", offsetof(struct host, redirect_to), FIELD_STRING, 0, 0, 0 },
};

const struct host *host_list_find(const struct vec *list, const char *name)
{
	vec_foreach (const struct host *, host, list)
		if (str_eq(host->name, name))
			return host;
	return NULL;
}

/* Returns the normalised name, or NULL if the field is unset or malformed. */
static const char *name_read(
	struct findings *f, const char *path, const char *key, const char *text)
{
	const char *name = text ? host_normalize(f->arena, text) : NULL;

	if (text && !name)
		finding_add(f, FINDING_INVALID_FIELD, field_path(f, path, key),
			"is \"%.100s\", expected %s", text, host_expected(text, HOST_EXPECTED));
	return name;
}

static void entry_decode(struct arena *a, const struct json *item, const char *path,
	struct vec *list, struct findings *f)
{
	struct host *host = arena_alloc(a, sizeof(*host));

	if (!json_is_object(item)) {
		finding_add(f, FINDING_INVALID_FIELD, path,
			"is a %s, expected an object such as {name: api.example.com}",
			json_type_name(item));
		return;
	}
	fields_read(f, path, item, host_fields, ARRAY_LEN(host_fields), host);
	host->name = name_read(f, path, "name", host->name);
	host->redirect_to = name_read(f, path, "redirectTo", host->redirect_to);
	if (host_list_find(list, host->name))
		finding_add(f, FINDING_INVALID_FIELD, field_path(f, path, "name"),
			"\"%s\" is listed twice; remove one entry", host->name);
	else if (host->name)
		vec_add(a, list, host);
}

static void redirect_check(const struct vec *list, const struct host *host, struct findings *f)
{
	const struct host *target = host_list_find(list, host->redirect_to);
	const char *problem = NULL;

	if (host_is_wildcard(host->redirect_to))
		problem = "is a wildcard; name an exact host of this list";
	else if (!target)
		problem = "is not listed; add it, or name another host";
	else if (target->redirect_to)
		problem = "has a redirectTo itself; name the host that serves the calls";
	if (problem)
		finding_add(f, FINDING_INVALID_FIELD, PATH,
			"the redirectTo of %s is \"%s\", which %s", host->name, host->redirect_to,
			problem);
}

struct vec host_list_decode(struct arena *a, const struct json *spec, struct findings *f)
{
	const struct json *items = json_get(spec, "hosts");
	struct vec list = { 0 };
	size_t i = 0;

	if (field_given(spec, "hosts") && !json_is_array(items)) {
		finding_add(f, FINDING_INVALID_FIELD, PATH,
			"is a %s, expected a list such as [{name: api.example.com}]",
			json_type_name(items));
		return list;
	}
	if (json_len(items) > MAX_HOSTS) {
		finding_add(f, FINDING_INVALID_FIELD, PATH,
			"has %zu entries, the limit is %d; use a wildcard, or a second SharedGateway",
			json_len(items), MAX_HOSTS);
		return list;
	}
	json_foreach (item, items)
		entry_decode(a, item, arena_printf(a, PATH "[%zu]", i++), &list, f);
	vec_foreach (const struct host *, host, &list)
		if (host->redirect_to)
			redirect_check(&list, host, f);
	return list;
}

struct vec host_names_decode(struct arena *a, const struct json *spec, struct findings *f)
{
	struct vec names = { 0 };

	if (field_given(spec, "hosts") && !field_given(spec, "sharedGateway"))
		finding_add(f, FINDING_INVALID_FIELD, PATH,
			"needs a SharedGateway that lists these hosts; set spec.sharedGateway, or remove spec.hosts");
	json_foreach (item, json_get(spec, "hosts")) {
		char *name = json_is_str(item) ? host_normalize(a, json_str(item)) : NULL;

		if (name && names.n < MAX_HOSTS)
			vec_add(a, &names, name);
	}
	return names;
}

const char *host_list_obstacle(
	struct arena *a, const struct vec *list, const char *name, const char *gateway)
{
	const struct host *host = host_list_find(list, name);

	if (!host)
		return arena_printf(a,
			"SharedGateway \"%s\" does not list %s; add it to that gateway's spec.hosts, or remove it from the API",
			gateway, name);
	if (host->redirect_to)
		return arena_printf(a,
			"SharedGateway \"%s\" redirects %s to %s; name that host instead, or remove the redirectTo",
			gateway, name, host->redirect_to);
	return NULL;
}
