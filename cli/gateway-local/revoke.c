#include "cli/gateway-local/revoke.h"

#include <string.h>

#include "cli/gateway-local/source.h"
#include "cli/manifests/cluster.h"
#include "cli/manifests/files.h"
#include "cli/manifests/folder.h"
#include "lib/api/apipolicy.h"
#include "lib/api/security.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/file.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

#define SUFFIX ".json"

/* Returns the Security that api-svc means by a name in the settings of an API in `ns`. */
static struct ref security_resolve(const struct cluster *c, const char *ns, const char *name)
{
	const struct ref own = { KIND_SECURITY, ns, name };

	if (api_policy_object(name))
		return (struct ref){ KIND_SECURITY, c->system_ns, api_policy_object(name) };
	if (str_eq(name, DEFAULT_SECURITY) && !cluster_get(c, own))
		return (struct ref){ KIND_SECURITY, c->system_ns, name };
	return own;
}

static bool file_update(const struct cluster *c, const char *ns, const char *path, bool is_complete,
	struct err *err)
{
	struct arena *a = c->arena;
	const char *file = strrchr(path, '/') + 1;
	const char *name = arena_dupn(a, file, strlen(file) - strlen(SUFFIX));
	struct span last = { 0 };

	last.at = file_read(a, path, JSON_MAX_TEXT, &last.n, err);
	if (!last.at)
		return false;
	const struct ref security = security_resolve(c, ns, name);
	const char *text = is_complete && !cluster_get(c, security)
				   ? security_policy_close(a, last.at, SECURITY_DELETED)
				   : cluster_outdated_policy(c, security, last);
	struct json *policy = text ? json_parse(a, text, strlen(text), err) : NULL;

	if (!policy)
		return true;
	/* A file that has only a deny list must not gain an empty list of entries. */
	if (!json_get(json_parse(a, last.at, last.n, err), "entries"))
		json_remove(policy, "entries");
	return file_replace(a, path, json_canonical(a, policy), err);
}

bool revocations_apply(const struct source *s, const char *gateway_dir, struct err *err)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct vec files = paths_list(a, path_join(a, gateway_dir, "credentials"));
	bool is_complete;
	const struct vec manifests = manifests_read_valid(a, s->path, &is_complete);
	const struct cluster c =
		cluster_of_namespace(namespaces_of_manifests(a, &manifests), s->ns, s->key_seed);

	vec_foreach (const char *, path, &files)
		if (str_ends(path, SUFFIX) &&
			!file_update(&c, s->ns ? s->ns : CLUSTER_DEFAULT_NAMESPACE, path,
				is_complete, err))
			return false;
	return true;
}
