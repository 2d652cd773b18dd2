#include "lib/kube/kubeconfig.h"

#include <errno.h>
#include <unistd.h>

#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/base/vec.h"
#include "lib/json/json.h"
#include "lib/kube/plugin.h"
#include "lib/yaml/yaml.h"

static const char pod_dir[] = "/var/run/secrets/kubernetes.io/serviceaccount";

/* Files are read through an arena of their own, since most of the 1 MiB buffer is not needed later.
 */
static bool read_text(struct arena *a, const char *path, const char **ret, struct err *err)
{
	AUTO(arena_auto) struct arena *mem = arena_new();
	size_t n;
	char *text = config_read_file(mem, path, &n, err);

	if (!text)
		return false;
	*ret = arena_dupn(a, text, n);
	return true;
}

/* ---- kubeconfig ---- */

/* One file under work: values are read with its folder as the base of relative paths. */
struct source {
	struct arena *arena;
	const char *path;
	const struct json *root;
};

/* A context, cluster or user, and the file that has it. */
struct entry {
	const struct source *source;
	const struct json *json;
};

struct files {
	const char *paths;
	struct vec sources; /* struct source * */
};

static const char *relative_to(const struct source *s, const char *file)
{
	const char *slash = strrchr(s->path, '/');

	if (file[0] == '/' || !slash)
		return file;
	return arena_printf(s->arena, "%.*s/%s", (int)(slash - s->path), s->path, file);
}

/* PEM either in the file itself, base64-encoded under `<name>-data`, or in a file named under
 * `<name>`. */
static bool read_pem(const struct source *s, const struct json *from, const char *name,
	const char **ret, struct err *err)
{
	const char *data = json_get_str(from, arena_printf(s->arena, "%s-data", name));
	const char *file = json_get_str(from, name);
	size_t n;

	if (!str_empty(data)) {
		*ret = base64_decode(s->arena, data, strlen(data), &n);
		return *ret ||
		       err_set(err, ERR_INVALID, "%s: %s-data is not base64", s->path, name);
	}
	return str_empty(file) || read_text(s->arena, relative_to(s, file), ret, err);
}

/* clusters[name=x].cluster of the first file that has it, and likewise for users and contexts. */
static bool entry_find(const struct files *files, const char *what, const char *name,
	struct entry *ret, struct err *err)
{
	vec_foreach (const struct source *, s, &files->sources)
		json_foreach (item, json_get(s->root, arena_printf(s->arena, "%ss", what)))
			if (str_eq(json_get_str(item, "name"), name)) {
				*ret = (struct entry){ s, json_get(item, what) };
				return true;
			}
	err_set(err, ERR_NOT_FOUND, "%s: no %s is called \"%s\"", files->paths, what,
		name ? name : "");
	return false;
}

static const char *without_slash(struct arena *a, const char *url)
{
	size_t n = strlen(url);

	while (n > 0 && url[n - 1] == '/')
		n--;
	return arena_dupn(a, url, n);
}

static bool read_cluster(const struct source *s, const struct json *cluster,
	struct kube_config *ret, struct err *err)
{
	const char *server = json_get_str(cluster, "server");
	const char *ca_file = json_get_str(cluster, "certificate-authority");

	if (str_empty(server) ||
		(!str_starts(server, "https://") && !str_starts(server, "http://")))
		return err_set(err, ERR_INVALID, "%s: cluster.server must be a URL", s->path);
	if (str_starts(server, "https://") && !str_empty(json_get_str(cluster, "tls-server-name")))
		ret->server_name = json_get_str(cluster, "tls-server-name");
	ret->server = without_slash(s->arena, server);
	ret->insecure = json_get_bool(cluster, "insecure-skip-tls-verify", false);
	ret->proxy = json_get_str(cluster, "proxy-url");
	if (!str_empty(ca_file) && str_empty(json_get_str(cluster, "certificate-authority-data")))
		ret->ca_file = relative_to(s, ca_file);
	return read_pem(s, cluster, "certificate-authority", &ret->ca, err);
}

/* Ignoring these fields would make the requests with more rights than the kubeconfig intends. */
static bool impersonation_refuse(const struct source *s, const struct json *user, struct err *err)
{
	static const char *const fields[] = { "as", "as-uid", "as-groups", "as-user-extra" };

	for (size_t i = 0; i < ARRAY_LEN(fields); i++) {
		const struct json *value = json_get(user, fields[i]);

		if (!str_empty(json_str(value)) || json_len(value) > 0)
			return err_set(err, ERR_INVALID,
				"%s: user.%s is set, but impersonation is not supported: use a context with that user's own credentials",
				s->path, fields[i]);
	}
	return true;
}

static bool read_user(
	const struct source *s, const struct json *user, struct kube_config *ret, struct err *err)
{
	static const char *const refused[] = { "auth-provider", "username" };
	const char *file = json_get_str(user, "tokenFile");

	for (size_t i = 0; i < ARRAY_LEN(refused); i++)
		if (json_get(user, refused[i]))
			return err_set(err, ERR_INVALID,
				"%s: user.%s is not supported: use a client certificate, a token or user.exec",
				s->path, refused[i]);
	if (!impersonation_refuse(s, user, err))
		return false;
	if (!str_empty(file))
		ret->token_file = relative_to(s, file);
	else if (!str_empty(json_get_str(user, "token")))
		ret->token = json_get_str(user, "token");
	if (!read_pem(s, user, "client-certificate", &ret->cert, err) ||
		!read_pem(s, user, "client-key", &ret->key, err))
		return false;
	if (!ret->cert != !ret->key)
		return err_set(err, ERR_INVALID,
			"%s: user: client-certificate and client-key must be set together",
			s->path);
	return true;
}

static bool credentials_are_safe(
	const struct source *s, const struct kube_config *c, struct err *err)
{
	if (str_starts(c->server, "http://") && (c->token || c->token_file || c->cert))
		return err_set(err, ERR_INVALID,
			"%s: credentials are not sent over http: cluster.server must be https://",
			s->path);
	return true;
}

/* A command without a slash is searched on the PATH. */
static bool run_plugin(const struct entry *user, const struct entry *cluster, struct kube_config *c,
	struct err *err)
{
	const struct source *s = user->source;
	const struct json *exec = json_get(user->json, "exec");
	const char *command = json_get_str(exec, "command");

	if (!json_is_object(exec) || c->token || c->token_file || c->cert)
		return true;
	if (str_empty(command))
		return err_set(err, ERR_INVALID, "%s: user.exec.command is missing", s->path);
	return plugin_run(s->arena, strchr(command, '/') ? relative_to(s, command) : command, exec,
		       cluster->json, c, err) ||
	       err_wrap(err, "%s: user.exec: %s", s->path, command);
}

static bool read_context(
	const struct files *files, const char *name, struct kube_config *ret, struct err *err)
{
	struct entry context;
	struct entry cluster;
	struct entry user;
	const char *user_name;
	const char *ns;

	if (!entry_find(files, "context", name, &context, err) ||
		!entry_find(
			files, "cluster", json_get_str(context.json, "cluster"), &cluster, err) ||
		!read_cluster(cluster.source, cluster.json, ret, err))
		return false;
	ns = json_get_str(context.json, "namespace");
	ret->ns = str_empty(ns) ? "default" : ns;
	user_name = json_get_str(context.json, "user");
	return str_empty(user_name) || (entry_find(files, "user", user_name, &user, err) &&
					       read_user(user.source, user.json, ret, err) &&
					       run_plugin(&user, &cluster, ret, err) &&
					       credentials_are_safe(cluster.source, ret, err));
}

/* Files of a list may be missing or empty, as long as one exists. */
static bool files_read(struct arena *a, struct files *files, struct err *err)
{
	char *rest = arena_dup(a, files->paths);

	for (const char *path; (path = strtok_r(rest, ":", &rest)) != NULL;) {
		struct source *s = arena_alloc(a, sizeof(*s));
		const char *text;

		if (!read_text(a, path, &text, err)) {
			if (err->code == ERR_NOT_FOUND)
				continue;
			return false;
		}
		*s = (struct source){ a, path,
			*text ? yaml_parse(a, text, strlen(text), NULL, err) : json_object(a) };
		if (!s->root)
			return err_wrap(err, "%s", path);
		vec_add(a, &files->sources, s);
	}
	return files->sources.n > 0 ||
	       err_set(err, ERR_NOT_FOUND, "%s: %s", files->paths, strerror(ENOENT));
}

/* Returns the first current-context of the files, or NULL if none has one. */
static const char *current_context(const struct files *files)
{
	vec_foreach (const struct source *, s, &files->sources)
		if (!str_empty(json_get_str(s->root, "current-context")))
			return json_get_str(s->root, "current-context");
	return NULL;
}

bool config_from_file(struct arena *a, const char *path, const char *context,
	struct kube_config *ret, struct err *err)
{
	struct files files = { .paths = path };
	struct kube_config c = { 0 };

	if (!files_read(a, &files, err))
		return false;
	if (str_empty(context))
		context = current_context(&files);
	if (str_empty(context))
		return err_set(err, ERR_INVALID, "%s: has no current-context", path);
	if (!read_context(&files, context, &c, err))
		return false;
	*ret = c;
	return true;
}

/* ---- service account ---- */

static const char *trimmed(struct arena *a, const char *text)
{
	return arena_dupn(a, text, strcspn(text, " \t\r\n"));
}

bool config_from_pod(struct arena *a, const char *dir, const char *host, const char *port,
	struct kube_config *ret, struct err *err)
{
	const bool v6 = strchr(host, ':') != NULL; /* needs brackets in a URL */
	struct kube_config c = {
		.proxy = "", .ns = "default", .ca_file = arena_printf(a, "%s/ca.crt", dir)
	};
	struct err no_namespace;
	const char *ns;
	struct str server;

	str_init(&server, a, 512);
	str_addf(&server, "https://%s%s%s:%s", v6 ? "[" : "", host, v6 ? "]" : "", port);
	if (!str_ok(&server, "KUBERNETES_SERVICE_HOST", err) ||
		!read_text(a, c.ca_file, &c.ca, err))
		return false;
	if (read_text(a, arena_printf(a, "%s/namespace", dir), &ns, &no_namespace))
		c.ns = trimmed(a, ns);
	c.server = server.ptr;
	c.token_file = arena_printf(a, "%s/token", dir);
	*ret = c;
	return true;
}

/* ---- looking around ---- */

/* A file that cannot be read counts as a choice, so that its error is reported. */
static bool file_chooses_cluster(struct arena *a, const char *path)
{
	struct files files = { .paths = path };
	struct err ignored;

	return path && access(path, F_OK) == 0 &&
	       (!files_read(a, &files, &ignored) || current_context(&files));
}

bool config_load(struct arena *a, const char *path, const char *context, struct kube_config *ret,
	struct err *err)
{
	const char *named = path ? path : getenv("KUBECONFIG");
	const char *host = getenv("KUBERNETES_SERVICE_HOST");
	const char *port = getenv("KUBERNETES_SERVICE_PORT");
	const char *home = getenv("HOME");
	const char *home_file = str_empty(home) ? NULL : arena_printf(a, "%s/.kube/config", home);
	const bool is_in_pod =
		!str_empty(host) && access(arena_printf(a, "%s/token", pod_dir), R_OK) == 0;

	if (!str_empty(named))
		return config_from_file(a, named, context, ret, err);
	if (is_in_pod && str_empty(context) && !file_chooses_cluster(a, home_file))
		return config_from_pod(a, pod_dir, host, str_empty(port) ? "443" : port, ret, err);
	if (!str_empty(context) && (!home_file || access(home_file, F_OK) != 0))
		return err_set(err, ERR_NOT_FOUND,
			"context \"%s\" needs a kubeconfig, but ~/.kube/config does not exist: set KUBECONFIG, or add --kubeconfig=FILE",
			context);
	if (!home_file)
		return err_set(err, ERR_NOT_FOUND,
			"no cluster is configured: KUBECONFIG, a service account and HOME are all missing");
	return config_from_file(a, home_file, context, ret, err);
}
