/* ConfigMap mgw-deployment-configs: what gateways and their builds see of the administrator's. */
#include "lib/api/derived_name.h"
#include "lib/api/finding.h"
#include "lib/api/name.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/conf/read.h"
#include "lib/json/json.h"
#include "lib/yaml/yaml.h"

enum {
	MAX_ENTRIES = 64,
	MAX_PATH = 512,
};

char *conf_mount_name(struct arena *a, const struct conf_mount *m, const char *api)
{
	if (!m->copied)
		return arena_dup(a, m->name);
	const char *copy = arena_printf(a, "%s" CONF_MOUNT_COPY "%s%s", api,
		m->mounted_as == m->kind ? "" : "configmap-", m->name);

	return name_fit(a, copy, "", SUBDOMAIN_MAX_CHARS);
}

/* NULL: absent, empty, or no list, which is told. */
static const struct json *read_list(struct conf_read *r, const char *key)
{
	const char *path = arena_printf(r->arena, "%s.%s", conf_object_name(CONF_MOUNTS), key);
	const char *text = conf_yaml(r, CONF_MOUNTS, key);
	struct err err = { .code = ERR_NONE };
	const struct json *list;

	if (!text)
		return NULL;
	list = yaml_parse(r->arena, text, strlen(text), NULL, &err);
	if (json_is_array(list) && json_len(list) <= MAX_ENTRIES)
		return list;
	if (!list && err.code != ERR_NONE)
		finding_add(r->findings, FINDING_INVALID_FIELD, path, "%s; it is ignored", err.msg);
	else if (list && !json_is_null(list))
		finding_add(r->findings, FINDING_INVALID_FIELD, path,
			"is not a YAML list of at most %d entries; it is ignored", MAX_ENTRIES);
	return NULL;
}

/* Paths that gateways, or the Jobs that build them, use themselves. A mount there or above hides
 * them, and Kubernetes refuses a pod with two mounts at one path.
 * tests/unit/api-svc/pod/test_mounts.c holds the manifests against this list. */
static const struct reserved {
	const char *path;
	bool in_builds_only; /* builds unpack the gateway's image: its paths are theirs, too */
	bool with_all_below;
} reserved[] = {
	{ "/bin", false, false },
	{ "/dev", false, true },
	{ "/etc", false, false },
	{ "/etc/gateway/clients", false, false },
	{ "/etc/gateway/contract.json", false, false },
	{ "/etc/gateway/credentials", false, false },
	{ "/etc/gateway/documents.jsonl", false, false },
	{ "/etc/gateway/members", false, false },
	{ "/etc/gateway/replicas", false, false },
	{ "/etc/gateway/stage", false, false },
	{ "/etc/gateway/usage", false, false },
	{ "/kaniko", true, false },
	{ "/lib", false, false },
	{ "/proc", false, true },
	{ "/sys", false, true },
	{ "/tmp", false, false },
	{ "/usr/bin", false, false },
	{ "/usr/lib", false, false },
	{ "/usr/sbin", false, false },
	{ "/usr/wso2/dockerfile", true, false },
	{ "/usr/wso2/mgwconf", true, false },
	{ "/usr/wso2/policy", true, false },
	{ "/usr/wso2/swagger", true, true },
};

static bool is_below(const char *path, const char *folder)
{
	size_t n = strlen(folder);

	return str_eq(folder, "/") || (strncmp(path, folder, n) == 0 && path[n] == '/');
}

static bool is_reserved(const struct conf_mount *m)
{
	for (const struct reserved *r = reserved; r < reserved + ARRAY_LEN(reserved); r++)
		if ((m->kaniko || !r->in_builds_only) &&
			(str_eq(m->path, r->path) || is_below(r->path, m->path) ||
				(r->with_all_below && is_below(m->path, r->path))))
			return true;
	return false;
}

static bool is_absolute(const char *path)
{
	return path[0] == '/' && strlen(path) <= MAX_PATH && !strchr(path, ':') &&
	       !strstr(path, "..");
}

/* "/a//b/./c/" is "/a/b/c". */
static const char *tidy(struct arena *a, const char *path)
{
	struct str s;

	if (!path || path[0] != '/')
		return path;
	str_init(&s, a, strlen(path) + 1);
	while (*path) {
		size_t n = strcspn(path, "/");

		if (n > 1 || (n == 1 && path[0] != '.')) {
			str_addc(&s, '/');
			str_addn(&s, path, n);
		}
		path += n + (path[n] == '/');
	}
	return s.len > 0 ? s.ptr : "/";
}

static bool is_repeated(const struct conf *c, const struct conf_mount *m)
{
	vec_foreach (const struct conf_mount *, have, &c->mounts)
		if (m->path && str_eq(have->path, m->path) && have->kaniko == m->kaniko)
			return true;
	return false;
}

/* What is wrong with an entry; NULL: nothing. */
static const char *judge(struct arena *a, const struct json *e, const struct conf *c,
	const struct conf_mount *m, const char *ns)
{
	static const char *const known[] = { "name", "mountLocation", "subPath", "namespace",
		"asEnvVar", "context" };
	const char *context = json_get_str(e, "context");

	json_foreach (member, e) {
		bool is_known = false;

		for (size_t i = 0; i < ARRAY_LEN(known); i++)
			is_known = is_known || str_eq(json_key(member), known[i]);
		if (!is_known)
			return arena_printf(a, "%.64s: unknown field", json_key(member));
	}
	if (!name_is_subdomain(m->name))
		return "name: is not a valid object name";
	if (ns && !name_is_label(ns))
		return "namespace: is not a valid namespace name";
	if (context && !str_eq_nocase(context, "default") && !str_eq_nocase(context, "kaniko"))
		return "context: expected default or kaniko";
	if (json_get(e, "asEnvVar") && !json_is_bool(json_get(e, "asEnvVar")))
		return "asEnvVar: expected true or false";
	if (!m->path && !json_get_bool(e, "asEnvVar", false))
		return "mountLocation: is missing";
	if (m->path && !is_absolute(m->path))
		return arena_printf(a,
			"mountLocation: \"%.100s\" is not an absolute path without \"..\" and \":\"",
			m->path);
	if (m->path && is_reserved(m))
		return arena_printf(a,
			"mountLocation: \"%.100s\" is used by the %s itself, choose another path",
			m->path, m->kaniko ? "build" : "gateway");
	if (m->sub_path && (m->sub_path[0] == '/' || strstr(m->sub_path, "..")))
		return "subPath: expected the name of an entry";
	if (is_repeated(c, m))
		return "mountLocation: is also used by another entry";
	return NULL;
}

static void read_entry(
	struct conf_read *r, enum kind kind, const struct json *e, const char *path, struct conf *c)
{
	const char *own = r->in->ns;
	const char *ns = json_get_str(e, "namespace");
	const char *context = json_get_str(e, "context");
	bool env = json_get_bool(e, "asEnvVar", false);
	struct conf_mount *m = arena_alloc(r->arena, sizeof(*m));
	const char *wrong;

	*m = (struct conf_mount){
		.kind = kind,
		.name = json_get_str(e, "name"),
		.ns = str_empty(ns) ? r->in->mounts_ns : ns,
		.kaniko = str_eq_nocase(context, "kaniko"),
		.path = env ? NULL : tidy(r->arena, json_get_str(e, "mountLocation")),
		.sub_path = env ? NULL : json_get_str(e, "subPath"),
	};
	if (str_empty(m->sub_path))
		m->sub_path = NULL;
	m->copied = own && !str_eq(m->ns, own);
	/* A team that may write ConfigMaps could edit the copy. */
	m->mounted_as = m->copied && c->tenant_isolation ? KIND_SECRET : kind;
	wrong = judge(r->arena, e, c, m, str_empty(ns) ? NULL : ns);
	if (wrong)
		finding_add(r->findings, FINDING_INVALID_FIELD, path, "%s; the entry is ignored",
			wrong);
	else if (str_empty(ns) || !own || str_eq(ns, own))
		vec_add(r->arena, &c->mounts, m);
}

static void read_entries(struct conf_read *r, enum kind kind, const char *key, struct conf *c)
{
	size_t i = 0;

	json_foreach (e, read_list(r, key))
		read_entry(r, kind, e,
			arena_printf(
				r->arena, "%s.%s[%zu]", conf_object_name(CONF_MOUNTS), key, i++),
			c);
}

/* [{"ip":"192.0.2.1","hostnames":["a","b"]}] */
static void read_host_aliases(struct conf_read *r, struct conf *c)
{
	struct json *good = json_array(r->arena);
	size_t i = 0;

	json_foreach (e, read_list(r, "hostAliases")) {
		bool ok = json_is_str(json_get(e, "ip")) && json_len(e) == 2 &&
			  json_len(json_get(e, "hostnames")) > 0;

		json_foreach (name, json_get(e, "hostnames"))
			ok = ok && name_is_subdomain(json_str(name));
		if (ok)
			json_add(good, json_dup(r->arena, e));
		else
			finding_add(r->findings, FINDING_INVALID_FIELD,
				arena_printf(r->arena, "%s.hostAliases[%zu]",
					conf_object_name(CONF_MOUNTS), i),
				"expected ip: an address and hostnames: a list of names; the entry is ignored");
		i++;
	}
	if (json_len(good) > 0)
		c->host_aliases = good;
}

static bool is_within(const char *path, const char *folder)
{
	return str_eq(path, folder) || is_below(path, folder);
}

/* Any other file could replace a part of the gateway, or the address of a backend. */
static const char *own_mount_check(const struct conf *c, const struct conf_mount *m)
{
	if (!m->path || m->kaniko)
		return "a namespace cannot set variables or change builds";
	if (!is_within(m->path, "/etc/gateway/tls") && !is_within(m->path, "/etc/gateway/trust") &&
		(m->kind == KIND_SECRET || !is_within(m->path, "/etc/gateway/revoked")))
		return "a namespace can mount only in /etc/gateway/tls, /etc/gateway/trust and, for a ConfigMap, /etc/gateway/revoked";
	vec_foreach (const struct conf_mount *, have, &c->mounts)
		if (have->path && !have->kaniko &&
			(is_within(m->path, have->path) || is_within(have->path, m->path)))
			return "the operator's configuration or an earlier entry mounts this path";
	return NULL;
}

void conf_add_own_mounts(
	struct arena *a, struct conf *c, const struct conf *own, struct findings *f)
{
	vec_foreach (struct conf_mount *, m, &own->mounts) {
		const char *wrong = own_mount_check(c, m);

		if (wrong)
			finding_add(f, FINDING_INVALID_FIELD,
				m->kind == KIND_SECRET ? "mgw-deployment-configs.mgwSecrets"
						       : "mgw-deployment-configs.mgwConfigMaps",
				"\"%s\" is not mounted: with tenantIsolation %s; remove the entry",
				m->name, wrong);
		else
			vec_add(a, &c->mounts, m);
	}
	if (own->host_aliases)
		finding_add(f, FINDING_INVALID_FIELD, "mgw-deployment-configs.hostAliases",
			"is not used: with tenantIsolation only the operator's configuration can set it; remove the key");
}

void conf_read_mounts(struct conf_read *r, struct conf *ret)
{
	read_entries(r, KIND_CONFIG_MAP, "mgwConfigMaps", ret);
	read_entries(r, KIND_SECRET, "mgwSecrets", ret);
	read_host_aliases(r, ret);
}
