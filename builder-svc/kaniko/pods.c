#include "builder-svc/kaniko/pods.h"

#include "builder-svc/kaniko/job.h"
#include "builder-svc/registry/image.h"
#include "lib/base/arena.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/failure.h"
#include "lib/plan/world.h"

enum {
	MAX_LOG = 8 * 1024, /* kubelet cuts a termination message at 4 kB, */
	LOG_CUT = 2048,	    /* and one that it takes from the log here, in the middle of a line */
	DIGEST_CHARS = 7 + 2 * SHA256_BYTES,
};

/* State "terminated" of the container that compiles, or of the one that pushes; NULL: none. */
static const struct json *container_end(const struct object *pod, bool is_compile)
{
	static const char *const lists[] = { "initContainerStatuses", "containerStatuses" };

	for (size_t i = is_compile ? 0 : 1; i < ARRAY_LEN(lists); i++)
		json_foreach (c, json_path(pod->json, "status", lists[i], NULL))
			if (str_eq(json_get_str(c, "name"), CONTAINER_COMPILE) == is_compile)
				return json_path(c, "state", "terminated", NULL);
	return NULL;
}

const char *pods_digest(struct arena *a, const struct world_list *pods)
{
	if (!pods)
		return NULL;
	vec_foreach (const struct object *, pod, &pods->items) {
		const struct json *end = container_end(pod, false);
		const char *message = json_get_str(end, "message");

		if (json_get_int(end, "exitCode", -1) != 0 || !message)
			continue;
		if (str_starts(message, "sha256:") &&
			strspn(message + 7, "0123456789abcdef") == 2 * SHA256_BYTES)
			return arena_dupn(a, message, DIGEST_CHARS);
	}
	return NULL;
}

/* ---- the log ---- */

static const char *without(struct arena *a, const char *text, const char *secret)
{
	const char *hit;
	struct str s;

	if (str_empty(secret) || strlen(secret) < 4)
		return text;
	str_init(&s, a, MAX_LOG);
	while ((hit = strstr(text, secret))) {
		str_addn(&s, text, (size_t)(hit - text));
		str_add(&s, "***");
		text = hit + strlen(secret);
	}
	str_add(&s, text);
	return s.ptr;
}

static const char *without_login(struct arena *a, const char *text, const struct login *login)
{
	char *pair;

	if (!login->username)
		return text;
	pair = arena_printf(a, "%s:%s", login->username, login->password ? login->password : "");
	text = without(a, text, login->password);
	text = without(a, text, login->identity_token);
	return without(a, text, base64_encode(a, pair, strlen(pair)));
}

/* A program that was called wrongly says so in one line and then lists all that it can do. */
static bool is_usage(const char *line)
{
	const char *text = line + strspn(line, " ");

	return (text >= line + 2 && *text == '-') || str_starts(line, "Usage:") ||
	       str_starts(line, "Flags:");
}

/* Progress is of no interest to somebody who wants to know why it stopped. */
static bool is_progress(const char *line)
{
	return str_starts(line, "INFO[") || str_starts(line, "WARN[") || *line == '\0' ||
	       *line == '\n' || is_usage(line);
}

static const char *complaints(struct arena *a, const char *log)
{
	struct str s;

	str_init(&s, a, MAX_LOG);
	while (*log) {
		size_t n = strcspn(log, "\n");

		if (!is_progress(log)) {
			str_addn(&s, log, n);
			str_addc(&s, '\n');
		}
		log += n + (log[n] == '\n');
	}
	return s.len > 0 ? s.ptr : NULL;
}

static const char *useful(struct arena *a, const char *log, const struct login *login)
{
	const char *first_break = strlen(log) >= LOG_CUT ? strchr(log, '\n') : NULL;
	const char *text =
		without_login(a, failure_plain(a, first_break ? first_break + 1 : log), login);
	const char *chosen = complaints(a, text);

	return failure_tail(a, chosen ? chosen : text);
}

struct failure pods_blocker(struct arena *a, const struct world_list *pods)
{
	const struct object *pod = pods && pods->items.n > 0 ? pods->items.at[0] : NULL;

	return failure_of_pod(a, pod ? pod->json : NULL, NULL);
}

static const char *log_remedy(const char *log)
{
	static const char out_of_memory[] =
		"; it probably ran out of memory: raise buildLimitMemory in ConfigMap controller-config";
	static const char *const remedies[][2] = {
		{ "NAME_UNKNOWN",
			"; create that repository, or set singleRepository in ConfigMap docker-registry-config" },
		{ "exit status 137", out_of_memory },
		{ "signal: killed", out_of_memory },
		{ "x509: ",
			"; put the registry's CA into caCertificate of ConfigMap docker-registry-config" },
		{ "TOOMANYREQUESTS",
			"; the registry limits the rate: wait, or lower BUILD_PARALLELISM" },
		{ "error pushing",
			"; check the quota of the repository, and that the operator's user may push to it" },
		{ "push permissions",
			"; check that the repository exists, and that the operator's user may push to it" },
	};

	for (size_t i = 0; i < ARRAY_LEN(remedies); i++)
		if (strstr(log, remedies[i][0]))
			return remedies[i][1];
	return "";
}

static const char *exit_message(
	struct arena *a, struct ref pod, const struct json *end, const struct login *login)
{
	const char *log = json_get_str(end, "message");
	const char *reason = json_get_str(end, "reason");

	if (str_eq(reason, "OOMKilled"))
		return "the build ran out of memory (OOMKilled); raise buildLimitMemory in ConfigMap controller-config";
	if (str_empty(log))
		return arena_printf(a, "%s, exit code %lld", reason ? reason : "Error",
			(long long)json_get_int(end, "exitCode", 0));
	/* Without /kaniko/build, the executor writes the digest before it pushes. */
	if (str_starts(log, "sha256:"))
		return arena_printf(a,
			"the image was built, but its push failed; see kubectl logs -n %s %s",
			pod.ns, pod.name);
	log = useful(a, log, login);
	if (strstr(log, "error pushing")) /* the lines before it are those of a good build */
		log = strstr(log, "error pushing");
	return arena_printf(a, "%s%s", log, log_remedy(log));
}

const char *pods_failure(struct arena *a, const struct world_list *pods, const struct login *login)
{
	const char *trouble = pods_blocker(a, pods).message;

	for (size_t i = 0; pods && i < pods->items.n; i++) {
		const struct object *pod = pods->items.at[i];
		const struct json *end = container_end(pod, true);

		if (json_get_int(end, "exitCode", 0) == 0)
			end = container_end(pod, false);
		if (json_get_int(end, "exitCode", 0) != 0)
			return exit_message(a, pod->ref, end, login);
	}
	return trouble ? trouble : "the build's pod was deleted, and its log with it";
}
