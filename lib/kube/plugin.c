#include "lib/kube/plugin.h"

#include <errno.h>
#include <fcntl.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/base/vec.h"
#include "lib/json/json.h"
#include "lib/kube/config.h"

enum {
	MAX_OUTPUT = 1024 * 1024,
};

struct plugin {
	struct arena *arena;
	const struct json *exec;
	struct vec arguments; /* char *; both lists end with NULL */
	struct vec environment;
	bool is_interactive;
};

/* ---- input ---- */

static struct json *cluster_info(
	struct arena *a, const struct json *cluster, const struct kube_config *c)
{
	const struct json *config = NULL;

	json_foreach (extension, json_get(cluster, "extensions"))
		if (str_eq(json_get_str(extension, "name"), "client.authentication.k8s.io/exec"))
			config = json_get(extension, "extension");
	return json_format(a,
		"{'server':%s,'tls-server-name':%s,'insecure-skip-tls-verify':%b,"
		"'certificate-authority-data':%s,'proxy-url':%s,'config':%j}",
		c->server, c->server_name, c->insecure,
		c->ca ? base64_encode(a, c->ca, strlen(c->ca)) : NULL, c->proxy, config);
}

static void set_environment(struct plugin *p, const struct json *cluster)
{
	struct arena *a = p->arena;
	struct json *overrides = json_object(a);
	struct json *info = json_format(a,
		"{'apiVersion':%s,'kind':'ExecCredential','spec':{'interactive':%b,'cluster':%j}}",
		json_get_str(p->exec, "apiVersion"), p->is_interactive, cluster);

	json_foreach (variable, json_get(p->exec, "env"))
		if (json_get_str(variable, "name"))
			json_set_str(a, overrides, json_get_str(variable, "name"),
				json_get_str(variable, "value"));
	json_set_str(a, overrides, "KUBERNETES_EXEC_INFO", json_text(a, json_prune(info)));
	json_foreach (variable, overrides)
		vec_add(a, &p->environment,
			arena_printf(a, "%s=%s", json_key(variable), json_str(variable)));
	for (char **inherited = environ; *inherited; inherited++)
		if (!json_get(overrides, arena_dupn(a, *inherited, strcspn(*inherited, "="))))
			vec_add(a, &p->environment, *inherited);
	vec_add(a, &p->environment, NULL);
}

static bool set_arguments(struct plugin *p, const char *command, struct err *err)
{
	vec_add(p->arena, &p->arguments, arena_dup(p->arena, command));
	json_foreach (argument, json_get(p->exec, "args")) {
		if (!json_is_str(argument))
			return err_set(err, ERR_INVALID, "args has a %s: put it in quotes",
				json_type_name(argument));
		vec_add(p->arena, &p->arguments, arena_dup(p->arena, json_str(argument)));
	}
	vec_add(p->arena, &p->arguments, NULL);
	return true;
}

/* ---- the process ---- */

/* Starts the plugin, and returns 0 or an errno. Only an interactive plugin inherits standard input,
 * so that a plugin cannot consume a document that is piped into this program. */
static int process_start(const struct plugin *p, int output, pid_t *ret)
{
	posix_spawn_file_actions_t actions;
	int error;

	(void)posix_spawn_file_actions_init(&actions);
	(void)posix_spawn_file_actions_adddup2(&actions, output, STDOUT_FILENO);
	if (!p->is_interactive)
		(void)posix_spawn_file_actions_addopen(
			&actions, STDIN_FILENO, "/dev/null", O_RDONLY, 0);
	error = posix_spawnp(ret, p->arguments.at[0], &actions, NULL, (char **)p->arguments.at,
		(char **)p->environment.at);
	(void)posix_spawn_file_actions_destroy(&actions);
	return error;
}

static bool process_run(const struct plugin *p, struct str *output, struct err *err)
{
	const char *hint = json_get_str(p->exec, "installHint");
	char bytes[4096];
	int status = -1;
	int ends[2];
	int error;
	pid_t pid;
	ssize_t n;

	if (pipe2(ends, O_CLOEXEC) != 0)
		return err_set(err, ERR_UNAVAILABLE, "pipe: %s", strerrordesc_np(errno));
	error = process_start(p, ends[1], &pid);
	(void)close(ends[1]);
	/* If the plugin did not start, the pipe has no writer, and this loop ends at once. */
	while (!output->overflow && (n = read(ends[0], bytes, sizeof(bytes))) > 0)
		str_addn(output, bytes, (size_t)n);
	(void)close(ends[0]);
	if (error != 0)
		return err_set(err, ERR_INVALID, "%s: %s", strerrordesc_np(error),
			hint ? hint : "install this credential plugin");
	(void)waitpid(pid, &status, 0);
	return str_ok(output, "its output", err) &&
	       (status == 0 || err_set(err, ERR_DENIED,
				       "the credential plugin failed: see its messages above"));
}

/* ---- output (never quoted in errors, because it contains credentials) ---- */

static const char *text_get(const struct json *object, const char *key)
{
	const char *text = json_get_str(object, key);

	return str_empty(text) ? NULL : text;
}

static bool credential_read(const struct str *output, struct kube_config *c, struct err *err)
{
	const struct json *status =
		json_get(json_parse(output->arena, output->ptr, output->len, err), "status");

	c->token = text_get(status, "token");
	c->cert = text_get(status, "clientCertificateData");
	c->key = text_get(status, "clientKeyData");
	if (c->token && strpbrk(c->token, "\r\n"))
		return err_set(err, ERR_INVALID, "status.token of its output has a line break");
	if (c->cert && c->key)
		return true;
	if (c->token && !c->cert && !c->key)
		return true;
	return err_set(err, ERR_INVALID,
		"expected an ExecCredential in JSON, with a token or with a certificate and its key");
}

bool plugin_run(struct arena *a, const char *command, const struct json *exec,
	const struct json *cluster, struct kube_config *config, struct err *err)
{
	const char *mode = json_get_str(exec, "interactiveMode");
	struct plugin p = { .arena = a,
		.exec = exec,
		.is_interactive = !str_eq(mode, "Never") && isatty(STDIN_FILENO) };
	struct str output;

	if (str_eq(mode, "Always") && !p.is_interactive)
		return err_set(err, ERR_INVALID,
			"interactiveMode is Always: run the command in a terminal");
	set_environment(&p, json_get_bool(exec, "provideClusterInfo", false)
				    ? cluster_info(a, cluster, config)
				    : NULL);
	str_init(&output, a, MAX_OUTPUT);
	return set_arguments(&p, command, err) && process_run(&p, &output, err) &&
	       credential_read(&output, config, err);
}
