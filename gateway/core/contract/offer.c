/* Reads and writes the offer, the file that tells nginx's workers which configuration to serve: a
 * new candidate if it is usable, and otherwise the last accepted one. */
#include "gateway/core/contract/offer.h"

#include <errno.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/file.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

static struct json *offered_json(struct arena *a, const struct offered *o)
{
	return json_format(a, "{'name':%s,'contract':%s,'error':%s,'environment':%s}", o->name,
		o->contract, o->error, o->environment);
}

static const char *text_of(struct arena *a, const struct json *v, const char *key)
{
	return arena_dup(a, json_get_str(v, key));
}

static struct offered offered_of(struct arena *a, const struct json *v)
{
	return (struct offered){ .name = text_of(a, v, "name"),
		.contract = text_of(a, v, "contract"),
		.error = text_of(a, v, "error"),
		.environment = text_of(a, v, "environment") };
}

static struct json *member_json(struct arena *a, const struct member_offer *m)
{
	return json_prune(json_format(a,
		"{'name':%s,'id':%l,'slot':%d,'accepted':%j,'candidate':%j,'newIssuers':%s,"
		"'basePaths':%s,'late':%b,'leaving':%b}",
		m->name, m->id, (int)m->slot, offered_json(a, &m->accepted),
		offered_json(a, &m->candidate), m->new_issuers, m->base_paths, m->is_late,
		m->is_leaving));
}

static struct member_offer member_of(struct arena *a, const struct json *v)
{
	return (struct member_offer){ .name = text_of(a, v, "name"),
		.id = json_get_int(v, "id", 0),
		.slot = (size_t)json_get_int(v, "slot", 0) % OFFER_SLOTS,
		.accepted = offered_of(a, json_get(v, "accepted")),
		.candidate = offered_of(a, json_get(v, "candidate")),
		.new_issuers = text_of(a, v, "newIssuers"),
		.base_paths = text_of(a, v, "basePaths"),
		.is_late = json_get_bool(v, "late", false),
		.is_leaving = json_get_bool(v, "leaving", false) };
}

bool offer_write(const char *run_dir, const struct offer *o, struct err *err)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct json *v =
		json_format(a, "{'incomplete':%b,'rollout':%b}", o->is_incomplete, o->is_rollout);
	struct json *members = json_array(a);

	for (size_t i = 0; i < o->n_members; i++)
		json_add(members, member_json(a, &o->members[i]));
	json_set(a, v, "members", members);
	/* One member's corrupt text must not make the offer unreadable for all. */
	return file_replace(a, arena_printf(a, "%s/" OFFER_FILE, run_dir),
		utf8_repair(a, json_text(a, v)), err);
}

static const struct json *json_file_read(struct arena *a, const char *path, struct err *err)
{
	size_t n = 0;
	const char *text = file_read(a, path, JSON_MAX_TEXT, &n, err);

	return text ? json_parse(a, text, n, err) : NULL;
}

bool offer_read(struct arena *a, const char *path, struct offer *ret, struct err *err)
{
	AUTO(arena_auto) struct arena *tmp = arena_new();
	const struct json *v = json_file_read(tmp, path, err);
	const struct json *members = json_get(v, "members");

	*ret = (struct offer){ .members = arena_alloc(a, json_len(members) * sizeof(*ret->members)),
		.is_incomplete = json_get_bool(v, "incomplete", false),
		.is_rollout = json_get_bool(v, "rollout", false) };
	json_foreach (member, members)
		ret->members[ret->n_members++] = member_of(a, member);
	return v != NULL;
}

/* ---- environments ---- */

static void descriptor_close(void *fd)
{
	(void)close(*(int *)fd);
}

bool offered_environment_write(
	struct arena *a, struct offered *o, const char *text, struct err *err)
{
	AUTO(arena_auto) struct arena *tmp = arena_new();
	struct json *variables = json_parse(tmp, text, strlen(text), err);
	struct json *file = json_object(tmp);
	bool is_valid = json_is_object(variables);
	int *fd = arena_alloc(a, sizeof(*fd));

	json_foreach (variable, variables)
		is_valid = is_valid && json_is_str(variable);
	/* The parser's message is replaced, because it could quote a password. */
	if (!is_valid)
		return err_set(err, ERR_INVALID, "environment: expected a JSON object of strings");
	/* Descriptors are reused, so a worker with an older offer could open the file of another
	 * revision. The key prevents it from using that. */
	json_set(tmp, file, o->contract, variables);
	text = json_text(tmp, file);
	*fd = memfd_create("environment", MFD_CLOEXEC);
	if (*fd >= 0)
		arena_defer(a, descriptor_close, fd);
	if (*fd < 0 || write(*fd, text, strlen(text)) != (ssize_t)strlen(text))
		return err_set(err, ERR_UNAVAILABLE, "cannot store the environment: %s",
			strerrordesc_np(errno));
	o->environment = arena_printf(a, "/proc/%d/fd/%d", (int)getpid(), *fd);
	return true;
}

const struct json *offered_environment_read(
	struct arena *a, const struct offered *o, struct err *err)
{
	const struct json *variables;

	if (!o->environment)
		return json_object(a);
	variables = json_get(json_file_read(a, o->environment, err), o->contract);
	if (!variables)
		err_set(err, ERR_UNAVAILABLE, "cannot read the environment from %s",
			o->environment);
	return variables;
}
