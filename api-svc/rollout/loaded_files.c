/* A pod's report has a hash of each file that the gateway has loaded. A file is "stale" if that
 * hash differs from the hash of the entry in its "source", the mounted Secret or ConfigMap, or if
 * the pod has not yet noticed that the entry was added or removed. */
#include "api-svc/rollout/loaded_files.h"

#include <string.h>

#include "api-svc/inputs/inputs.h"
#include "api-svc/names.h"
#include "api-svc/pod/credentials.h"
#include "api-svc/pod/pod.h"
#include "api-svc/stage/reports.h"
#include "lib/api/host.h"
#include "lib/base/arena.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/plan.h"
#include "lib/plan/world.h"

enum {
	HASH_DIGITS = 16,
};

struct comparison {
	const struct plan *plan;
	const struct inputs *in;
	const struct json *mounts; /* of the gateway's container */
	const struct json *files;  /* the hash of each file that the pod has loaded, by path */
};

/* Returns an object as it will be after the plan, or NULL if it was not read. A missing object is
 * returned as an empty one. */
static const struct json *source_get(const struct comparison *c, enum kind kind, const char *name)
{
	const struct plan_apply *planned = plan_apply_find(c->plan, kind, name);
	const struct object *read = world_find(c->in->world, kind, c->in->ns, name);

	if (planned)
		return planned->body;
	if (!read)
		return NULL;
	return read->json ? read->json : json_object(c->in->arena);
}

static bool file_is_current(
	const struct comparison *c, const char *path, const struct json *source, const char *entry)
{
	struct arena *a = c->in->arena;
	size_t n = 0;
	const char *bytes = data_entry(a, source, entry, &n);

	/* Skip a file that a subPath mount replaces, because edits of that mount restart the
	 * pods. */
	json_foreach (mount, c->mounts)
		if (str_eq(json_get_str(mount, "mountPath"), path))
			return true;
	return bytes && str_eq(json_get_str(c->files, path),
				arena_dupn(a, sha256_hex(a, bytes, n), HASH_DIGITS));
}

/* Returns whether a gateway loads such a file as soon as it appears. */
static bool file_is_expected(const struct inputs *in, const char *folder, const char *entry)
{
	if (str_eq(folder, "/etc/gateway/api-tls/"))
		return in->api.acme_hosts.n > 0 && str_eq(entry, "tls.crt");
	if (str_eq(folder, "/etc/gateway/trust/") || str_eq(folder, "/etc/gateway/clients/"))
		return entry[0] != '.' && (str_ends(entry, ".crt") || str_ends(entry, ".pem"));
	return str_eq(folder, "/etc/gateway/revoked/") && str_eq(entry, "list");
}

/* Returns a stale file in the folder, whose name must end with a slash, or NULL. */
static const char *folder_find_stale(
	const struct comparison *c, const char *folder, const struct json *source)
{
	/* Look for a loaded file, directly in the folder, whose entry was changed or removed. */
	json_foreach (file, c->files) {
		const char *path = json_key(file);

		if (path && str_starts(path, folder) && !strchr(path + strlen(folder), '/') &&
			!file_is_current(c, path, source, path + strlen(folder)))
			return path;
	}
	/* Look for a new entry that the pod should have loaded. */
	json_foreach (entry, json_get(source, "data")) {
		const char *path = arena_printf(c->in->arena, "%s%s", folder, json_key(entry));

		if (file_is_expected(c->in, folder, json_key(entry)) &&
			!file_is_current(c, path, source, json_key(entry)))
			return path;
	}
	return NULL;
}

static const char *mount_find_stale(
	const struct comparison *c, const struct json *pod, const struct json *mount)
{
	const struct json *volume = pod_member(pod, "volumes", json_get_str(mount, "name"));
	const char *secret = json_get_str(json_get(volume, "secret"), "secretName");
	const char *path = json_get_str(mount, "mountPath");
	const struct json *source =
		secret ? source_get(c, KIND_SECRET, secret)
		       : source_get(c, KIND_CONFIG_MAP,
				 json_get_str(json_get(volume, "configMap"), "name"));

	if (!source || !path || json_get(mount, "subPath"))
		return NULL;
	return folder_find_stale(c,
		arena_printf(c->in->arena, "%s%s", path, str_ends(path, "/") ? "" : "/"), source);
}

/* Returns the path of a host's stale certificate, or NULL. A pod reports even a broken one. */
static const char *hosts_find_stale(const struct comparison *c, const struct json *pod)
{
	const struct json *volume = pod_member(pod, "volumes", POD_HOSTS_VOLUME);

	json_foreach (source, json_path(volume, "projected", "sources", NULL)) {
		const char *name = json_get_str(json_get(source, "secret"), "name");
		const struct json *secret = source_get(c, KIND_SECRET, name);

		if (!secret)
			continue;
		const char *path = arena_printf(c->in->arena, HOST_TLS_FOLDER "/%s/tls.crt", name);
		const bool is_expected = json_path(secret, "data", "tls.crt", NULL) != NULL;

		if ((is_expected || json_get(c->files, path)) &&
			!file_is_current(c, path, secret, "tls.crt"))
			return path;
	}
	return NULL;
}

/* Returns the path of a stale credentials file, or NULL. `versions` has the loaded version of each
 * <security>.json. A pod reports no versions while its workers have different ones. */
static const char *credentials_find_stale(const struct comparison *c, const struct json *versions)
{
	static const char key_path[] = CREDENTIALS_FOLDER "/" CREDENTIALS_SIGNING_KEY;
	const struct json *key = source_get(c, KIND_SECRET, BACKEND_JWT_SECRET);
	struct arena *a = c->in->arena;

	if (!json_is_object(versions))
		return CREDENTIALS_FOLDER;
	json_foreach (version, versions) {
		const char *file = json_key(version);
		const struct json *copy;

		if (!str_ends(file, ".json"))
			continue;
		copy = source_get(c, KIND_SECRET,
			names_credentials(a, c->in->name,
				arena_dupn(a, file, strlen(file) - strlen(".json"))));
		if (copy &&
			!str_eq(json_str(version), data_entry(a, copy, CREDENTIALS_VERSION, NULL)))
			return arena_printf(a, CREDENTIALS_FOLDER "/%s", file);
	}
	if (key && json_get(c->files, key_path) && !file_is_current(c, key_path, key, "tls.key"))
		return key_path;
	return NULL;
}

/* Returns a stale deny list, or NULL. A pod reports only the lists of the Securities that it
 * uses. */
static const char *deny_lists_find_stale(const struct comparison *c, const char *prefix)
{
	const struct json *secret =
		source_get(c, KIND_SECRET, names_deny_lists(c->in->arena, c->in->name));

	json_foreach (entry, json_get(secret, "data")) {
		const char *path = arena_printf(
			c->in->arena, CREDENTIALS_FOLDER "/%s%s", prefix, json_key(entry));

		if (json_get(c->files, path) && !file_is_current(c, path, secret, json_key(entry)))
			return path;
	}
	return NULL;
}

const char *loaded_files_find_stale(
	const struct plan *p, const struct inputs *in, const struct report *r)
{
	const struct json *gateway =
		pod_member(r->pod, "containers", names_gateway_container(in->arena, in->name));
	const struct comparison c = { p, in, json_get(gateway, "volumeMounts"),
		json_get(r->body, "files") };
	const char *stale = credentials_find_stale(&c,
		report_lacks_member(r) ? json_object(in->arena) : json_get(r->body, "credentials"));

	if (!c.files) /* without hashes, the whole folder counts as stale */
		return "/etc/gateway";
	if (!stale)
		stale = deny_lists_find_stale(
			&c, r->is_shared ? arena_printf(in->arena, "%s_", in->name) : "");
	if (!stale && in->is_shared_gateway)
		stale = hosts_find_stale(&c, r->pod);
	json_foreach (mount, c.mounts)
		if (!stale)
			stale = mount_find_stale(&c, r->pod, mount);
	return stale;
}
