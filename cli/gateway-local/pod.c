#include "cli/gateway-local/pod.h"

#include <string.h>

#include "api-svc/pod/pod.h"
#include "cli/manifests/cluster.h"
#include "cli/manifests/files.h"
#include "gateway/core/contract/setting.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

#define MOUNTS "/etc/gateway/"

/* The launcher's default paths for mounted files. The pod's variables can override them. */
static const char *const default_paths[][2] = {
	{ "GATEWAY_TLS_DIR", "tls" },
	{ "GATEWAY_TRUST_DIR", "trust" },
	{ "GATEWAY_CREDENTIALS_DIR", "credentials" },
	{ "GATEWAY_CLIENT_TRUST_DIR", "clients" },
	{ "GATEWAY_REVOKED", "revoked/list" },
};

/* Prefixes of the variables for peers, the bus, the portal and other things that exist only in a
 * cluster. */
static const char *const cluster_variables[] = { "GATEWAY_REPLICAS", "GATEWAY_QUOTAS_",
	"GATEWAY_USAGE_", "PORTAL_", SETTING_ROUTED_BY_HOST };

struct mount {
	const struct cluster *cluster;
	const char *ns;
	const char *dir;
	const char *path;     /* below dir */
	const char *sub_path; /* the only entry that is mounted, or NULL for all */
};

/* Writes the entry `key` of a ConfigMap or Secret as the mount's file `name`, and creates the
 * folders above it. */
static bool entry_write(const struct mount *m, const struct json *object, const char *key,
	const char *name, struct err *err)
{
	struct arena *a = m->cluster->arena;
	const char *below = m->sub_path ? m->path : arena_printf(a, "%s/%s", m->path, name);
	const char *path = arena_printf(a, "%s/%s", m->dir, below);
	size_t n = 0;
	const char *bytes = data_entry(a, object, key, &n);

	if (!bytes || (m->sub_path && !str_eq(m->sub_path, name)))
		return true;
	if (strstr(below, ".."))
		return err_set(err, ERR_INVALID, "%s: cannot mount \"%.200s\": remove the \"..\"",
			ref_text(a, ref_of(object)), below);
	for (const char *end = path + strlen(m->dir); (end = strchr(end + 1, '/'));)
		if (!folder_make(arena_dupn(a, path, (size_t)(end - path)), err))
			return false;
	return file_write(a, path, bytes, n, err);
}

/* Writes the files of a volume, or of one source of a projected volume. */
static bool source_write(const struct mount *m, const struct json *source, struct err *err)
{
	const bool is_secret = json_get(source, "secret") != NULL;
	const struct json *from = json_get(source, is_secret ? "secret" : "configMap");
	const char *name = json_get_str(from, json_get(from, "secretName") ? "secretName" : "name");
	const struct json *object = cluster_get(
		m->cluster, (struct ref){ is_secret ? KIND_SECRET : KIND_CONFIG_MAP, m->ns, name });
	bool ok = true;

	json_foreach (part, json_path(source, "projected", "sources", NULL))
		ok = ok && source_write(m, part, err);
	json_foreach (item, json_get(from, "items"))
		ok = ok && entry_write(m, object, json_get_str(item, "key"),
				   json_get_str(item, "path"), err);
	if (json_get(from, "items"))
		return ok;
	json_foreach (entry, json_get(object, "data"))
		ok = ok && (!json_key(entry) ||
				   entry_write(m, object, json_key(entry), json_key(entry), err));
	return ok;
}

static const struct json *volume_find(const struct pod *pod, const char *name)
{
	json_foreach (volume, pod->volumes)
		if (str_eq(json_get_str(volume, "name"), name))
			return volume;
	return NULL;
}

static bool variable_needs_cluster(const char *name)
{
	for (size_t i = 0; i < ARRAY_LEN(cluster_variables); i++)
		if (str_starts(name, cluster_variables[i]))
			return true;
	return false;
}

/* Resolves a container variable. Returns NULL if it refers to a field of the pod, such as its
 * address. */
static const char *variable_value(
	const struct cluster *c, const char *ns, const char *dir, const struct json *variable)
{
	const struct json *from = json_path(variable, "valueFrom", "secretKeyRef", NULL);
	const char *value = json_get_str(variable, "value");

	if (from)
		return data_entry(c->arena,
			cluster_get(c, (struct ref){ KIND_SECRET, ns, json_get_str(from, "name") }),
			json_get_str(from, "key"), NULL);
	if (value && str_starts(value, MOUNTS))
		return arena_printf(c->arena, "%s/%s", dir, value + strlen(MOUNTS));
	return value;
}

bool pod_unpack(const struct cluster *c, const char *ns, const struct pod *pod, const char *dir,
	struct json *env, struct err *err)
{
	struct arena *a = c->arena;

	json_foreach (mount, pod->mounts) {
		const char *path = json_get_str(mount, "mountPath");

		if (str_starts(path, MOUNTS) &&
			!source_write(&(struct mount){ c, ns, dir, path + strlen(MOUNTS),
					      json_get_str(mount, "subPath") },
				volume_find(pod, json_get_str(mount, "name")), err))
			return false;
	}
	for (size_t i = 0; i < ARRAY_LEN(default_paths); i++)
		json_set_str(a, env, default_paths[i][0],
			arena_printf(a, "%s/%s", dir, default_paths[i][1]));
	json_foreach (variable, pod->env)
		if (!variable_needs_cluster(json_get_str(variable, "name")))
			json_set_str(a, env, json_get_str(variable, "name"),
				variable_value(c, ns, dir, variable));
	return true;
}
