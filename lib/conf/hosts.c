/* The configuration key allowedHosts lists the hosts, and the paths of a host, that each namespace
 * may serve. */
#include "lib/api/finding.h"
#include "lib/api/host.h"
#include "lib/api/name.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/conf/read.h"
#include "lib/json/json.h"
#include "lib/yaml/yaml.h"

/* Accepts entries such as "api.example", "*.shop.example" and "api.example/shop". */
static bool entry_is_valid(struct arena *a, const char *entry)
{
	if (!entry || str_ends(entry, "/"))
		return false;
	if (str_starts(entry, "*."))
		entry += strlen("*.");
	return name_is_subdomain(arena_dupn(a, entry, strcspn(entry, "/")));
}

/* Validates the mapping. Returns an error message, or NULL if it is valid. */
static const char *hosts_check(struct arena *a, const struct json *hosts)
{
	if (!json_is_object(hosts))
		return "is not a YAML mapping, expected lines such as shop: [shop.example.com]";
	json_foreach (list, hosts) {
		if (!name_is_label(json_key(list)) || !json_is_array(list))
			return arena_printf(a,
				"\"%.64s\": expected the name of a namespace and a list of hosts",
				json_key(list));
		json_foreach (entry, list)
			if (!entry_is_valid(a, json_str(entry)))
				return arena_printf(a, "%s: \"%.100s\" is not valid, expected %s",
					json_key(list),
					json_is_str(entry) ? json_str(entry) : json_text(a, entry),
					host_expected(json_str(entry),
						"api.example.com, \"*.example.com\" or api.example.com/path"));
	}
	return NULL;
}

void conf_read_hosts(struct conf_read *r, struct conf *ret)
{
	const char *text = conf_yaml(r, CONF_CONTROLLER, "allowedHosts");
	struct err err = { .code = ERR_NONE };
	const char *problem;

	if (!text)
		return;
	ret->allowed_hosts = yaml_parse(r->arena, text, strlen(text), NULL, &err);
	problem = err.code != ERR_NONE ? err.msg : hosts_check(r->arena, ret->allowed_hosts);
	if (!problem)
		return;
	ret->allowed_hosts = json_object(r->arena);
	finding_add(r->findings, FINDING_INVALID_FIELD, "controller-config.allowedHosts",
		"%s; no namespace has a host of its own", problem);
}

static bool entry_has_exact_host(const char *entry, const char *host)
{
	const size_t n = strcspn(entry, "/");

	return strlen(host) == n && strncmp(entry, host, n) == 0;
}

/* Returns whether the entry matches the host, exactly or by its wildcard, and whether `path` is at
 * or below the entry's path. */
static bool entry_covers(const char *entry, const char *host, const char *path)
{
	const size_t n = strcspn(entry, "/");
	const char *prefix = entry + n;
	const char *rest;

	if (!str_starts(path, prefix))
		return false;
	rest = path + strlen(prefix);
	if (*rest != '\0' && *rest != '/')
		return false;
	/* "*.example" matches a host that ends in ".example" and has something before it. */
	if (entry[0] == '*')
		return strlen(host) >= n &&
		       strncmp(host + strlen(host) - (n - 1), entry + 1, n - 1) == 0;
	return entry_has_exact_host(entry, host);
}

bool conf_host_is_allowed(
	const struct conf *c, const char *ns, const char *host, const char *path, bool is_shared)
{
	if (!c->tenant_isolation && !c->allowed_hosts)
		return true;
	json_foreach (entry, json_get(c->allowed_hosts, ns))
		if (entry_covers(json_str(entry), host, path))
			return true;
	/* A host that an entry names exactly is reserved for its entries, even if it is the shared
	 * host. */
	json_foreach (list, c->allowed_hosts)
		json_foreach (entry, list)
			if (entry_has_exact_host(json_str(entry), host))
				return false;
	return is_shared;
}

const char *conf_host_find_path_entry(const struct conf *c, const char *ns, const char *host)
{
	json_foreach (entry, json_get(c->allowed_hosts, ns)) {
		const char *path = strchr(json_str(entry), '/');

		if (path && entry_covers(json_str(entry), host, path))
			return json_str(entry);
	}
	return NULL;
}

const char *conf_hosts_refusal(
	struct arena *a, const struct conf *c, const char *ns, const struct vec *hosts)
{
	const char *partial = NULL;
	struct str names;
	size_t n = 0;

	str_init(&names, a, MAX_HOSTS * (MAX_HOST_BYTES + strlen(", ")));
	vec_foreach (const char *, host, hosts) {
		if (conf_host_is_allowed(c, ns, host, "", false))
			continue;
		str_addf(&names, "%s%.253s", n++ > 0 ? ", " : "", host);
		partial = partial ? partial : conf_host_find_path_entry(c, ns, host);
	}
	if (n == 0)
		return NULL;
	return arena_printf(a,
		"namespace \"%s\" may not serve %s; ask the operator's administrator to add %s to "
		"allowedHosts in ConfigMap controller-config%s",
		ns, names.ptr, n > 1 ? "them" : "it",
		partial ? arena_printf(a, ", where the entry %s allows only that path", partial)
			: "");
}
