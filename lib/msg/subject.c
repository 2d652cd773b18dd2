#include "lib/msg/subject.h"

#include "lib/base/arena.h"
#include "lib/base/str.h"

/* The subjects of all build results begin with build.result. In every release, builder-svc may
 * publish below that prefix and api-svc consumes it, so their pods can be upgraded in any order
 * (ADR 1). */
/* clang-format off */
static const struct subject_info subjects[SUBJECT_COUNT] = {
	/*                            prefix                      message               consumer         publishers */
	[SUBJECT_SECURITY]        = { "cr.security",              MSG_RESOURCE_CHANGED, "security-svc",  { "watcher" } },
	[SUBJECT_RATE_LIMITING]   = { "cr.ratelimiting",          MSG_RESOURCE_CHANGED, "ratelimit-svc", { "watcher" } },
	[SUBJECT_TARGET_ENDPOINT] = { "cr.targetendpoint",        MSG_RESOURCE_CHANGED, "endpoint-svc",  { "watcher" } },
	[SUBJECT_API]             = { "cr.api",                   MSG_RESOURCE_CHANGED, "api-svc",       { "watcher" } },
	[SUBJECT_SHARED_GATEWAY]  = { "cr.sharedgateway",         MSG_RESOURCE_CHANGED, "api-svc",       { "watcher" } },
	[SUBJECT_BUILD_REQUEST]   = { "build.request",            MSG_BUILD_REQUESTED,  "builder-svc",   { "api-svc", "builder-svc" } },
	[SUBJECT_JOB]             = { "job",                      MSG_RESOURCE_CHANGED, "builder-svc",   { "watcher" } },
	[SUBJECT_IMAGE_READY]     = { "build.result.image-ready", MSG_IMAGE_READY,      "api-svc",       { "builder-svc" } },
	[SUBJECT_BUILD_FAILED]    = { "build.result.failed",      MSG_BUILD_FAILED,     "api-svc",       { "builder-svc" } },
	[SUBJECT_BUILD_PROGRESS]  = { "build.result",             MSG_RESOURCE_CHANGED, "api-svc",       { "builder-svc" } },
	[SUBJECT_EVT_API]         = { "evt.api",                  MSG_CLOUD_EVENT,      NULL,            { "api-svc" } },
	[SUBJECT_EVT_BUILD]       = { "evt.build",                MSG_CLOUD_EVENT,      NULL,            { "builder-svc" } },
	[SUBJECT_EVT_DEPLOY]      = { "evt.deploy",               MSG_CLOUD_EVENT,      NULL,            { "api-svc" } },
	[SUBJECT_EVT_ENDPOINT]    = { "evt.endpoint",             MSG_CLOUD_EVENT,      NULL,            { "endpoint-svc" } },
	[SUBJECT_EVT_PORTAL]      = { "evt.portal",               MSG_CLOUD_EVENT,      NULL,            { "portal-svc" } },
	[SUBJECT_EVT_USAGE]       = { "evt.usage",                MSG_CLOUD_EVENT,      "portal-svc",    { "gateway" } },
	[SUBJECT_TOTALS]          = { "totals",                   MSG_USAGE_TOTAL,      "portal-svc",    { "portal-svc" } },
	[SUBJECT_BILLS]           = { "bills",                    MSG_USAGE_TOTAL,      "portal-svc",    { "portal-svc" } },
};
/* clang-format on */

const struct subject_info *subject_info(enum subject s)
{
	return &subjects[s];
}

const char *msg_type_name(enum msg_type type)
{
	static const char *const names[] = {
		[MSG_RESOURCE_CHANGED] = "ResourceChanged",
		[MSG_BUILD_REQUESTED] = "BuildRequested",
		[MSG_IMAGE_READY] = "ImageReady",
		[MSG_BUILD_FAILED] = "BuildFailed",
		[MSG_CLOUD_EVENT] = "CloudEvent",
		[MSG_USAGE_TOTAL] = "UsageTotal",
	};

	return names[type];
}

/* Returns whether the subject belongs to the stream WORK, whose messages trigger reconciles. */
static bool subject_is_work(const struct subject_info *s)
{
	return s->type <= MSG_BUILD_FAILED;
}

/* Returns the number of tokens that follow the prefix, or 0 if the subject does not have that
 * prefix. */
static size_t tokens_after(const char *subject, const char *prefix)
{
	size_t n = 0;

	if (!str_starts(subject, prefix) || subject[strlen(prefix)] != '.')
		return 0;
	for (const char *c = subject + strlen(prefix); *c; c++)
		n += *c == '.';
	return n;
}

/* Counts the tokens after the prefix, because the prefix alone is ambiguous: in
 * "build.result.failed.…", "failed" could also be a namespace. */
enum msg_type subject_msg_type(const char *subject)
{
	for (const struct subject_info *s = subjects; s < subjects + SUBJECT_COUNT; s++)
		if (subject_is_work(s) && tokens_after(subject, s->prefix) == 2)
			return s->type;
	return MSG_RESOURCE_CHANGED;
}

struct vec subject_consumers(struct arena *a)
{
	struct vec names = { 0 };

	for (const struct subject_info *s = subjects; s < subjects + SUBJECT_COUNT; s++) {
		bool is_listed = false;

		vec_foreach (const char *, name, &names)
			is_listed = is_listed || str_eq(name, s->consumer);
		if (subject_is_work(s) && !is_listed)
			vec_add(a, &names, arena_dup(a, s->consumer));
	}
	return names;
}

static bool subject_is_below_another(const struct subject_info *s)
{
	for (const struct subject_info *other = subjects; other < subjects + SUBJECT_COUNT; other++)
		if (tokens_after(s->prefix, other->prefix) > 0)
			return true;
	return false;
}

struct vec subject_filters(struct arena *a, const char *consumer)
{
	struct vec filters = { 0 };

	for (const struct subject_info *s = subjects; s < subjects + SUBJECT_COUNT; s++)
		if (subject_is_work(s) && str_eq(s->consumer, consumer) &&
			!subject_is_below_another(s))
			vec_add(a, &filters, arena_printf(a, "%s.>", s->prefix));
	return filters;
}

char *subject_token(struct arena *a, const char *name)
{
	char *token = arena_dup(a, name);

	for (char *c = token; *c; c++)
		if (*c == '.')
			*c = '_';
	return token;
}

char *subject_for(struct arena *a, const char *prefix, const char *ns, const char *name)
{
	return arena_printf(a, "%s.%s.%s", prefix, subject_token(a, ns), subject_token(a, name));
}
