#include "gateway/launcher/snapshot.h"

#include <errno.h>
#include <unistd.h>

#include "gateway/launcher/settings.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/file.h"
#include "lib/base/span.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

/* The kubelet updates a volume by replacing this link to a folder with all files. */
#define KUBELET_DATA "..data"

enum {
	MAX_WATCHED = 6,
};

struct snapshot_watch {
	const char *paths[MAX_WATCHED];
	struct file_version versions[MAX_WATCHED];
};

/* Returns the folder with the members' files. The kubelet links new files into the volume only
 * after the update. Until then, a member whose candidate has just been accepted would seem to be
 * deleted. */
static const char *members_folder(struct arena *a, const struct settings *s)
{
	const char *data = arena_printf(a, "%s/" KUBELET_DATA, s->members_dir);

	return access(data, F_OK) == 0 ? data : s->members_dir;
}

struct snapshot_watch *snapshot_watch_new(struct arena *a, const struct settings *s)
{
	static const char *const of_stage[MAX_WATCHED] = { "conf", "revision", "candidate",
		"candidate.revision", "documents.sha256", "new-issuers" };
	struct snapshot_watch *w = arena_alloc(a, sizeof(*w));

	if (s->members_dir)
		w->paths[0] = members_folder(a, s);
	else
		for (size_t i = 0; i < MAX_WATCHED; i++)
			w->paths[i] = arena_printf(a, "%s/%s", s->stage_dir, of_stage[i]);
	(void)snapshot_is_stale(w);
	return w;
}

bool snapshot_is_stale(struct snapshot_watch *w)
{
	bool has_changed = false;

	for (size_t i = 0; i < MAX_WATCHED && w->paths[i]; i++)
		has_changed |= file_has_changed(w->paths[i], &w->versions[i]);
	return has_changed;
}

/* ---- one member ---- */

static char *text_read(struct arena *a, const char *prefix, const char *file)
{
	struct err ignored;
	size_t n = 0;
	char *text =
		file_read(a, arena_printf(a, "%s%s", prefix, file), JSON_MAX_TEXT, &n, &ignored);

	return str_empty(text) ? NULL : text;
}

static const char *line_read(struct arena *a, const char *prefix, const char *file)
{
	char *text = text_read(a, prefix, file);

	if (text)
		text[strcspn(text, "\r\n")] = '\0';
	return str_empty(text) ? NULL : text;
}

static struct revision_files revision_read(struct arena *a, const char *prefix, const char *conf)
{
	return (struct revision_files){ .conf = conf,
		.name = line_read(a, prefix, "revision"),
		.documents_sha256 = line_read(a, prefix, "documents.sha256"),
		.environment = text_read(a, prefix, "environment") };
}

static struct member_files *member_read(struct arena *a, const char *prefix)
{
	struct member_files *m = arena_alloc(a, sizeof(*m));

	m->accepted = revision_read(a, prefix, text_read(a, prefix, "conf"));
	m->candidate = revision_read(
		a, arena_printf(a, "%scandidate.", prefix), text_read(a, prefix, "candidate"));
	if (!m->candidate.documents_sha256)
		m->candidate.documents_sha256 = m->accepted.documents_sha256;
	return m;
}

static struct member_files *default_member_read(struct arena *a, const struct settings *s)
{
	const char *prefix = arena_printf(a, "%s/", s->stage_dir);
	struct member_files *m = member_read(a, prefix);

	m->accepted.bundle = m->candidate.bundle = s->members_dir ? NULL : s->bundle;
	m->new_issuers = text_read(a, prefix, "new-issuers");
	return m;
}

static struct member_files *named_member_read(struct arena *a, const char *dir, const char *name)
{
	const char *prefix = arena_printf(a, "%s/%s_", dir, name);
	struct member_files *m = member_read(a, prefix);
	struct revision_files *const revisions[] = { &m->accepted, &m->candidate };

	for (size_t i = 0; i < ARRAY_LEN(revisions); i++) {
		revisions[i]->member = name;
		revisions[i]->bundle = arena_printf(
			a, "%sbundle.%s", prefix, span_of(revisions[i]->documents_sha256).at);
	}
	m->name = name;
	m->base_paths = text_read(a, prefix, "base-paths");
	m->is_leaving = access(arena_printf(a, "%sleaving", prefix), F_OK) == 0;
	return m;
}

/* ---- all members ---- */

static bool names_list(struct arena *a, const char *dir, struct vec *ret)
{
	AUTO(dir_auto) DIR *d = opendir(dir);

	if (!d)
		return errno == ENOENT;
	for (const struct dirent *e = readdir(d); e; e = readdir(d)) {
		const size_t n = strspn(e->d_name, "abcdefghijklmnopqrstuvwxyz0123456789.-");
		const char *file = e->d_name + n;
		char *name = arena_dupn(a, e->d_name, n);

		if (n > 0 && (str_eq(file, "_conf") || str_eq(file, "_candidate")) &&
			!vec_has_str(ret, name))
			vec_add(a, ret, name);
	}
	return true;
}

static bool text_has_line(const char *text, const char *wanted)
{
	struct span rest = span_of(text);

	for (struct span line; span_next(&rest, '\n', &line);)
		if (span_is(line, wanted))
			return true;
	return false;
}

static bool members_read(struct arena *a, const struct settings *s, struct snapshot *ret)
{
	const char *dir = members_folder(a, s);
	struct vec names = { 0 };

	if (!names_list(a, dir, &names))
		return false;
	vec_foreach (const char *, name, &names)
		vec_add(a, &ret->members, named_member_read(a, dir, name));
	ret->is_rollout = s->rollout && !text_has_line(text_read(a, dir, "/settled"), s->rollout);
	return true;
}

/* Both functions start over if the kubelet replaces the files between two reads. */

bool snapshot_take(struct arena *a, const struct settings *s, struct snapshot *ret)
{
	struct snapshot_watch *w = snapshot_watch_new(a, s);

	do {
		*ret = (struct snapshot){ 0 };
		if (!s->members_dir)
			vec_add(a, &ret->members, default_member_read(a, s));
		else if (!members_read(a, s, ret))
			return false;
	} while (snapshot_is_stale(w));
	return true;
}

struct revision_files snapshot_take_root(struct arena *a, const struct settings *s)
{
	struct snapshot_watch *w = snapshot_watch_new(a, s);
	const struct member_files *m;

	do
		m = default_member_read(a, s);
	while (snapshot_is_stale(w));
	return m->accepted;
}
