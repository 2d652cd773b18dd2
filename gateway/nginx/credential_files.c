#include "gateway/nginx/credential_files.h"

#include "gateway/core/auth/backend_jwt.h"
#include "gateway/core/auth/credentials.h"
#include "gateway/nginx/pod_memory.h"
#include "lib/base/file.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

enum {
	MAX_LABEL = 128,
};

enum file_kind {
	FILE_OF_SCHEME,
	FILE_OF_ISSUER, /* the default member may lack it */
	FILE_SIGNING_KEY,
};

struct contents {
	struct arena *arena; /* NULL: the file is not loaded */
	unsigned char digest[SHA256_BYTES];
	const char *label;
	const char *sha256;	   /* NULL for the file of a scheme, which has passwords */
	struct credential_set set; /* of a Security */
	struct span key;	   /* of backend JWTs, as PEM */
};

struct watched_file {
	ngx_queue_t queue;
	struct arena *arena;
	size_t n_users;
	const struct apim_member *member;
	const char *name; /* without the member's prefix */
	const char *path;
	const char *label_path;
	enum file_kind kind;
	enum scheme_type type; /* of FILE_OF_SCHEME */
	struct file_version version;
	struct file_version label_version;
	struct contents contents;
	struct err err; /* of the last failure */
};

/* Of a revision. */
struct used_files {
	struct watched_file **at; /* parallel to credentials.sets, then the key */
	size_t n;
	struct credentials *credentials;
	struct assertions *assertions; /* NULL: backends get no JWT */
};

static ngx_queue_t files = { &files, &files }; /* a worker has one thread */

static struct used_files *used_by(const struct apim *m)
{
	return m->features[FEATURE_CREDENTIALS];
}

static bool key_is_valid(struct span pem, struct err *err)
{
	static const struct contract none;
	struct assertions *trial = assertions_new(&none, NULL);
	const bool ok = assertions_take_key(trial, pem.at, pem.n, err);

	assertions_free(trial);
	return ok;
}

static bool contents_parse(struct watched_file *f, const char *text, size_t n, struct contents *c)
{
	if (f->kind == FILE_OF_SCHEME) {
		if (!credential_set_read(c->arena, f->type, text, n, &c->set, &f->err))
			return false;
		/* The file for the portal's keys has no secret, so its hash may be reported. */
		if (f->type == SCHEME_API_KEY && !c->set.has_consumers && c->set.n_rules == 0)
			c->sha256 = sha256_hex(c->arena, text, n);
		return true;
	}
	c->sha256 = sha256_hex(c->arena, text, n);
	if (f->kind == FILE_OF_ISSUER)
		return credential_set_read_jwt(c->arena, text, n, &c->set, &f->err);
	c->key = (struct span){ arena_dupn(c->arena, text, n), n };
	return key_is_valid(c->key, &f->err);
}

/* Several issuers may share the file, and the core reads all sets. So the core gets them last. */
static void file_apply(const struct watched_file *f, const struct apim *m)
{
	const struct used_files *used = used_by(m);
	const struct contents *c = &f->contents;
	bool has_set = false;
	struct err err;

	for (size_t i = 0; i < used->n; i++) {
		if (used->at[i] != f)
			continue;
		m->member->has_changes = true;
		if (f->kind != FILE_SIGNING_KEY) {
			used->credentials->sets[i] = c->set;
			has_set = true;
		} else if (c->arena &&
			   !assertions_take_key(used->assertions, c->key.at, c->key.n, &err)) {
			abort(); /* contents_parse has checked it */
		}
	}
	if (has_set)
		core_set_credentials(m->core, used->credentials);
}

static bool file_is_stale(struct watched_file *f)
{
	const bool has_new_label = file_has_changed(f->label_path, &f->label_version);

	return file_has_changed(f->path, &f->version) || has_new_label;
}

static bool file_is_optional(const struct watched_file *f)
{
	return f->kind == FILE_OF_ISSUER && !f->member->name;
}

/* Handles f->err. Returns whether the contents have changed. */
static bool file_fail(struct watched_file *f)
{
	const bool is_absent = f->err.code == ERR_NOT_FOUND;
	const bool is_of_member = f->member->name != NULL;

	if (!file_is_optional(f) || !is_absent)
		ngx_log_error(NGX_LOG_ERR, ngx_cycle->log, 0, "%s \"%s\": %s%s",
			f->kind == FILE_SIGNING_KEY ? "key of backend JWTs" : "credentials",
			f->path, f->err.msg, f->member->log_suffix);
	if (f->contents.arena && !(is_absent && is_of_member))
		return false;
	arena_free(f->contents.arena);
	f->contents = (struct contents){ .set = { .is_invalid = !is_absent,
						 .is_missing = is_of_member } };
	return true;
}

/* Reads the file, and returns whether the contents have changed. The kubelet rewrites all files
 * when any of them changes, which must not empty the caches of other members. */
static bool file_read_contents(struct watched_file *f)
{
	AUTO(arena_auto) struct arena *tmp = arena_new();
	struct contents fresh = { 0 };
	const char *label, *text;
	size_t n = 0;

	/* A file can seem to be missing while the kubelet replaces it. */
	do {
		label = file_read(tmp, f->label_path, MAX_LABEL, &n, &f->err);
		text = file_read(tmp, f->path, CREDENTIALS_MAX_BYTES, &n, &f->err);
	} while (file_is_stale(f));
	if (!text)
		return file_fail(f);
	label = label ? arena_dupn(tmp, label, strcspn(label, "\r\n")) : "";
	sha256(text, n, fresh.digest);
	if (str_eq(label, f->contents.label) &&
		memcmp(fresh.digest, f->contents.digest, sizeof(fresh.digest)) == 0)
		return false;
	fresh.arena = arena_new();
	fresh.label = arena_dup(fresh.arena, label);
	if (!contents_parse(f, text, n, &fresh)) {
		arena_free(fresh.arena);
		return file_fail(f);
	}
	arena_free(f->contents.arena);
	f->contents = fresh;
	return true;
}

static bool folder_has_changed(const struct apim *root)
{
	static struct file_version version;

	/* nginx ends the arguments of directives with a NUL. */
	return root->credentials_dir.len > 0 &&
	       file_has_changed((const char *)root->credentials_dir.data, &version);
}

void credential_files_poll(struct apim *root, bool is_notified)
{
	const bool examines_members = folder_has_changed(root) || is_notified;

	for (ngx_queue_t *q = files.next; q != &files; q = q->next) {
		struct watched_file *f = ngx_queue_data(q, struct watched_file, queue);

		if ((f->member->name && !examines_members) || !file_is_stale(f) ||
			!file_read_contents(f))
			continue;
		for (const struct apim *m = root->next; m; m = m->next)
			file_apply(f, m);
		ngx_log_error(NGX_LOG_NOTICE, ngx_cycle->log, 0, "credentials reloaded%s",
			f->member->log_suffix);
	}
}

static void file_release(void *watched_file)
{
	struct watched_file *f = watched_file;

	if (--f->n_users > 0)
		return;
	ngx_queue_remove(&f->queue);
	arena_free(f->contents.arena);
	arena_free(f->arena);
}

static struct watched_file *file_ensure(
	const struct apim *m, enum file_kind kind, const char *security, enum scheme_type type)
{
	const char *name =
		security ? arena_printf(m->arena, "%s.json", security) : "backend-jwt.key";
	const struct apim_member *member = security ? m->member : m->root->member;
	const char *prefix = member->name ? arena_printf(m->arena, "%s_", member->name) : "";
	struct watched_file *f;
	struct arena *a;

	for (ngx_queue_t *q = files.next; q != &files; q = q->next) {
		f = ngx_queue_data(q, struct watched_file, queue);
		if (f->member == member && str_eq(f->name, name) && f->kind == kind &&
			f->type == type)
			return f;
	}
	a = arena_new();
	f = arena_alloc(a, sizeof(*f));
	*f = (struct watched_file){
		.arena = a, .member = member, .name = arena_dup(a, name), .kind = kind, .type = type
	};
	f->path = arena_printf(a, "%s/%s%s", apim_text(m, &m->credentials_dir, ""), prefix, name);
	f->label_path = arena_printf(a, "%s.version", f->path);
	ngx_queue_insert_tail(&files, &f->queue);
	(void)file_is_stale(f);
	(void)file_read_contents(f);
	return f;
}

static void file_use(const struct apim *m, struct watched_file *f)
{
	used_by(m)->at[used_by(m)->n++] = f;
	f->n_users++;
	arena_defer(m->arena, file_release, f);
	file_apply(f, m);
}

static void assertions_unload(void *assertions)
{
	assertions_free(assertions);
}

bool credential_files_load(struct apim *m, struct err *err UNUSED)
{
	const struct contract *c = m->contract;
	struct used_files *used = arena_alloc(m->arena, sizeof(*used));

	m->features[FEATURE_CREDENTIALS] = used;
	used->at = arena_alloc(
		m->arena, (c->n_schemes + c->n_issuers + 1) * sizeof(struct watched_file *));
	used->credentials = credentials_new(m->arena, c);
	for (size_t i = 0; i < c->n_schemes; i++)
		file_use(m,
			file_ensure(m, FILE_OF_SCHEME, c->schemes[i].security, c->schemes[i].type));
	for (size_t i = 0; i < c->n_issuers; i++)
		file_use(m, file_ensure(m, FILE_OF_ISSUER, c->issuers[i].security, 0));
	if (c->assertion) {
		used->assertions =
			assertions_new(c, m->member->name ? pod_memory_cache_budget() : NULL);
		arena_defer(m->arena, assertions_unload, used->assertions);
		file_use(m, file_ensure(m, FILE_SIGNING_KEY, NULL, 0));
	}
	return true;
}

void credential_files_replace(struct apim *m UNUSED, struct apim *old)
{
	if (used_by(old)->assertions)
		assertions_retire(used_by(old)->assertions);
}

static bool file_is_used(const struct watched_file *f, const struct apim *m)
{
	for (size_t i = 0; i < used_by(m)->n; i++)
		if (used_by(m)->at[i] == f)
			return true;
	return false;
}

/* i: an index of used_files.at. */
static bool file_is_lacking(const struct apim *m, size_t i)
{
	const struct watched_file *f = used_by(m)->at[i];

	if (f->contents.arena)
		return false;
	if (!file_is_optional(f))
		return !m->member->current || !file_is_used(f, m->member->current);
	return f->contents.set.is_invalid ||
	       m->contract->issuers[i - m->contract->n_schemes].needs_deny_list;
}

bool credential_files_check_added(const struct apim *m, struct err *err)
{
	for (size_t i = 0; i < used_by(m)->n; i++) {
		const struct watched_file *f = used_by(m)->at[i];

		if (file_is_lacking(m, i))
			return err_set(err, ERR_UNAVAILABLE, "cannot read the credentials %s: %s",
				f->name, f->err.msg);
	}
	return true;
}

void credential_files_describe(
	struct arena *a, const struct apim *m, struct json *labels, struct json *hashes)
{
	for (size_t i = 0; i < used_by(m)->n; i++) {
		const struct watched_file *f = used_by(m)->at[i];

		if (f->contents.sha256)
			json_set_str(
				a, hashes, f->path, arena_printf(a, "%.16s", f->contents.sha256));
		else if (f->kind != FILE_OF_ISSUER)
			json_set_str(a, labels, f->name, f->contents.label);
	}
}

const struct credentials *credential_files_get(const struct apim *m)
{
	return used_by(m)->credentials;
}

struct assertions *credential_files_assertions(const struct apim *m)
{
	return used_by(m)->assertions;
}
