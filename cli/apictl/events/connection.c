#include "cli/apictl/events/connection.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "cli/apictl/cli/args.h"
#include "lib/api/access/bus.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/base/version.h"
#include "lib/bus/bus.h"
#include "lib/kube/kube.h"

#define FORWARDING "Forwarding from "

enum {
	CONNECT_MS = 3000,
	TUNNEL_MS = 30 * 1000,
	MAX_LINE = 400,
};

static const char *variable_get(const char *name)
{
	const char *value = getenv(name);

	return str_empty(value) ? NULL : value;
}

static const char *system_namespace(void)
{
	const char *ns = variable_get("SYSTEM_NAMESPACE");

	return ns ? ns : "wso2-system";
}

/* Reads the password of the NATS user "observer" from the operator's Secret. */
static bool read_password(
	struct arena *a, const struct args *args, const char **ret, struct err *err)
{
	const struct kube_options options = { .kubeconfig = args->kubeconfig,
		.context = args->context,
		.user_agent = "apictl/" APIM_VERSION };
	struct object secret = { .ref = { KIND_SECRET, system_namespace(), BUS_SECRET } };
	struct kube *kube = kube_new(&options, err);
	const bool ok = kube && kube_ops(kube).get(kube_ops(kube).self, a, &secret, 1, err);

	kube_free(kube);
	if (!ok)
		return err_wrap(err,
			"NATS_URL is not set, and the message bus cannot be reached through the cluster");
	*ret = data_entry(a, secret.json, "observer", NULL);
	return *ret || err_set(err, ERR_NOT_FOUND, "%s not found: install the operator",
			       ref_text(a, secret.ref));
}

static void exec_kubectl(struct arena *a, const struct args *args, int output)
{
	/* End kubectl when apictl ends, even if apictl is killed. */
	(void)prctl(PR_SET_PDEATHSIG, SIGTERM);
	(void)dup2(output, STDOUT_FILENO);
	(void)dup2(output, STDERR_FILENO);
	(void)execlp("kubectl", "kubectl", "port-forward", "--address=127.0.0.1", "-n",
		system_namespace(), "service/nats", ":4222",
		arena_printf(a, "--kubeconfig=%s", args->kubeconfig ? args->kubeconfig : ""),
		arena_printf(a, "--context=%s", args->context ? args->context : ""), (char *)NULL);
	(void)dprintf(STDERR_FILENO, "%s: install kubectl\n", strerrordesc_np(errno));
	_exit(EXIT_FAILURE);
}

/* Reads one line. Returns NULL at the end of the output or after a timeout. */
static const char *read_line(struct arena *a, int fd)
{
	struct pollfd ready = { .fd = fd, .events = POLLIN };
	struct str line;
	char c;

	str_init(&line, a, MAX_LINE);
	while (poll(&ready, 1, TUNNEL_MS) == 1 && read(fd, &c, 1) == 1) {
		if (c == '\n')
			return line.ptr;
		str_addc(&line, c);
	}
	return NULL;
}

/* Starts kubectl port-forward to NATS, and reads the local address from kubectl's output. */
static bool tunnel_open(struct buslink *l, struct arena *a, const struct args *args,
	const char **ret_url, struct err *err)
{
	const char *last = "no response";
	int ends[2];

	if (pipe2(ends, O_CLOEXEC) != 0)
		return err_set(err, ERR_UNAVAILABLE, "pipe: %s", strerrordesc_np(errno));
	l->kubectl = fork();
	if (l->kubectl == 0)
		exec_kubectl(a, args, ends[1]);
	l->output = ends[0];
	(void)close(ends[1]);
	/* kubectl prints "Forwarding from 127.0.0.1:PORT -> 4222". If it fails, its last line is
	 * the error message. */
	for (const char *line; (line = read_line(a, l->output)) != NULL; last = line)
		if (str_starts(line, FORWARDING)) {
			const char *address = line + strlen(FORWARDING);

			*ret_url =
				arena_printf(a, "nats://%.*s", (int)strcspn(address, " "), address);
			return true;
		}
	return err_set(err, ERR_UNAVAILABLE, "kubectl port-forward: %s", last);
}

bool buslink_open(struct buslink *l, const struct args *args, struct err *err)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct bus_options o = { .url = variable_get("NATS_URL"),
		.user = variable_get("NATS_USER"),
		.password = variable_get("NATS_PASSWORD"),
		.name = "apictl" };

	if (!o.url) {
		o.user = "observer";
		o.is_local = true;
		if (!read_password(a, args, &o.password, err) ||
			!tunnel_open(l, a, args, &o.url, err))
			return false;
	} else if (!o.user || !o.password) {
		return err_set(err, ERR_INVALID,
			"NATS_URL is set without NATS_USER or NATS_PASSWORD: set them too, or unset it");
	} else if (str_starts(o.url, "tls://")) {
		o.ca_file = variable_get("NATS_CA");
		o.ca_pem = variable_get("NATS_CA_PEM");
		if (!o.ca_file && !o.ca_pem)
			return err_set(err, ERR_INVALID,
				"NATS_CA_PEM is not set: copy it from the subscriber's Secret");
	}
	l->bus = bus_new(&o, err);
	return (l->bus && bus_wait_connected(l->bus, CONNECT_MS, err)) ||
	       err_wrap(err, "connect to %s", o.url);
}

void buslink_close(struct buslink *l)
{
	bus_free(l->bus);
	/* After a failed fork, the pid is -1: the pipe is open, but there is no process. */
	if (l->kubectl != 0)
		(void)close(l->output);
	if (l->kubectl > 0) {
		(void)kill(l->kubectl, SIGTERM);
		(void)waitpid(l->kubectl, NULL, 0);
	}
}
