#include "cli/gateway-local/edit.h"

#include <dirent.h>
#include <signal.h>
#include <string.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

#include "cli/manifests/files.h"
#include "gateway/core/contract/contract.h"
#include "gateway/core/contract/offer.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/file.h"
#include "lib/base/str.h"
#include "lib/base/vec.h"
#include "lib/json/json.h"

enum {
	POLL_NS = 20 * 1000 * 1000,
	TIMEOUT_S = 60,
	MAX_REPORT = 64 * 1024,
};

const char *edit_template(
	struct arena *a, const struct contract *c, const struct json *env, const char *dir)
{
	const char *text = contract_listener_text(a, c);

	json_foreach (variable, env) {
		const char *value = json_str(variable);

		/* Omit the revision and the folder's path, because both differ for every edit. */
		if (!str_eq(json_key(variable), "GATEWAY_REVISION"))
			text = arena_printf(a, "%s\n%s=%s", text, json_key(variable),
				str_starts(value, dir) ? value + strlen(dir) : value);
	}
	return text;
}

/* ---- mounted files ---- */

static void folder_list(struct arena *a, const char *dir, struct vec *names)
{
	DIR *d = opendir(dir);

	if (!d)
		return;
	for (const struct dirent *e = readdir(d); e; e = readdir(d))
		if (e->d_name[0] != '.')
			vec_add(a, names, arena_dup(a, e->d_name));
	(void)closedir(d);
}

/* Makes `to` a recursive copy of `from`. Unchanged files are not rewritten, because a new
 * certificate file would reload nginx. */
static bool path_mirror(struct arena *a, const char *from, const char *to, struct err *err)
{
	struct vec names = { 0 };
	const char *text;
	size_t n = 0;

	if (path_is_folder(from) || path_is_folder(to)) {
		/* Visit the names of both folders, so that files missing in `from` are deleted. */
		folder_list(a, from, &names);
		folder_list(a, to, &names);
		vec_foreach (const char *, name, &names)
			if (!folder_make(to, err) || !path_mirror(a, path_join(a, from, name),
							     path_join(a, to, name), err))
				return false;
		return true;
	}
	if (access(from, F_OK) != 0) {
		(void)unlink(to);
		return true;
	}
	text = file_read(a, from, JSON_MAX_TEXT, &n, err);
	return text && file_replace(a, to, text, err);
}

/* Copies the edit's mounted files into the running gateway's folder, as the kubelet would update a
 * pod's volumes. */
static bool mounts_mirror(struct arena *a, const struct edit *e, struct err *err)
{
	struct vec names = { 0 };

	folder_list(a, e->dir, &names);
	folder_list(a, e->gateway_dir, &names);
	vec_foreach (const char *, name, &names)
		if (!str_eq(name, "run") && !str_eq(name, "contract.json") &&
			!path_mirror(a, path_join(a, e->dir, name),
				path_join(a, e->gateway_dir, name), err))
			return false;
	return true;
}

/* ---- the gateway's report ---- */

/* Fetches GET /stage from the gateway. Returns NULL if it does not respond within a second. */
static const struct json *report_get(struct arena *a, int listener)
{
	static const char request[] = "GET /stage HTTP/1.0\r\n\r\n";
	const struct timeval timeout = { .tv_sec = 1 };
	char *response = arena_alloc(a, MAX_REPORT + 1);
	struct sockaddr_storage address = { 0 };
	socklen_t n = sizeof(address);
	const char *body;
	struct err ignored;
	int fd;

	/* The gateway shares this listening socket, so its address is the one to connect to. */
	if (getsockname(listener, (struct sockaddr *)&address, &n) != 0)
		return NULL;
	fd = socket(address.ss_family, SOCK_STREAM | SOCK_CLOEXEC, 0);
	if (fd < 0)
		return NULL;
	if (setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof(timeout)) == 0 &&
		connect(fd, (struct sockaddr *)&address, n) == 0 &&
		send(fd, request, strlen(request), MSG_NOSIGNAL) > 0)
		(void)recv(fd, response, MAX_REPORT, MSG_WAITALL);
	(void)close(fd);
	body = strstr(response, "\r\n\r\n");
	return body ? json_parse(a, body, strlen(body), &ignored) : NULL;
}

static bool exit_signal_is_pending(void)
{
	sigset_t pending;

	return sigpending(&pending) == 0 &&
	       (sigismember(&pending, SIGINT) || sigismember(&pending, SIGTERM) ||
		       sigismember(&pending, SIGQUIT));
}

/* Polls the gateway until it reports that it serves or refuses the revision `name`. */
static bool revision_await(int listener, const char *name, struct err *err)
{
	for (const time_t end = time(NULL) + TIMEOUT_S;
		time(NULL) < end && !exit_signal_is_pending();) {
		AUTO(arena_auto) struct arena *a = arena_new();
		const struct json *report = report_get(a, listener);
		const struct json *refused = json_get(report, "refused");

		if (str_eq(json_get_str(report, "revision"), name))
			return true;
		if (str_eq(json_get_str(refused, "revision"), name))
			return err_set(err, ERR_INVALID, "%s", json_get_str(refused, "message"));
		(void)nanosleep(&(struct timespec){ .tv_nsec = POLL_NS }, NULL);
	}
	return err_set(err, ERR_TIMEOUT, "the gateway has not confirmed the edit");
}

/* Describes the compiled configuration in `dir` for the launcher. The folder's name serves as the
 * revision. */
static struct offered offered_of(struct arena *a, const char *dir)
{
	return (struct offered){ .name = strrchr(dir, '/') + 1,
		.contract = path_join(a, dir, "contract.json") };
}

/* Offers the edit to the gateway as a candidate, and waits for the result. The second offer then
 * contains only the revision that remains in use. */
bool edit_apply(const struct edit *e, struct err *err)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const char *run_dir = path_join(a, e->gateway_dir, "run");
	struct member_offer api = { .accepted = offered_of(a, e->served_dir),
		.candidate = offered_of(a, e->dir) };
	const struct offer offer = { .members = &api, .n_members = 1 };
	const bool ok = mounts_mirror(a, e, err) && offer_write(run_dir, &offer, err) &&
			revision_await(e->metrics_fd, api.candidate.name, err);

	api = (struct member_offer){ .accepted = ok ? api.candidate : api.accepted };
	return offer_write(run_dir, &offer, err) && ok;
}
