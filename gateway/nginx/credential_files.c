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

/* A parsed file. Files with equal texts share it. */
struct contents {
	struct arena *arena;
	size_t n_users;
	unsigned char digest[SHA256_BYTES];
	struct file_version version; /* of the last file that had this text */
	const char *sha256;	     /* NULL if the file has passwords or shared keys */
	struct credential_set set;   /* of a Security */
	struct span key;	     /* of backend JWTs, as PEM */
};

struct location {
	const char *path;
	const char *label_path;
	struct file_version version;
	struct file_version label_version;
};

struct watched_file {
	ngx_queue_t queue;
	struct arena *arena;
	size_t n_users;
	const struct apim_member *member;
	const char *name; /* without the member's prefix */
	const char *path; /* for the log and the report */
	struct location own;
	struct location shared; /* used while `own` is missing. Only named members have it */
	enum file_kind kind;
	enum scheme_type type;	   /* of FILE_OF_SCHEME */
	struct contents *contents; /* NULL if the file is not loaded */
	char label[MAX_LABEL + 1];
	bool is_invalid; /* it is not loaded, although it exists */
	struct err err;	 /* of the last failure */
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
	if (f->kind == FILE_OF_ISSUER) {
		if (!credential_set_read_jwt(c->arena, text, n, &c->set, &f->err))
			return false;
		if (c->set.shared_keys.n == 0)
			c->sha256 = sha256_hex(c->arena, text, n);
		return true;
	}
	c->sha256 = sha256_hex(c->arena, text, n);
	c->key = (struct span){ arena_dupn(c->arena, text, n), n };
	return key_is_valid(c->key, &f->err);
}

/* Several issuers may share the file, and the core reads all sets. So the core gets them last. */
static void file_apply(const struct watched_file *f, const struct apim *m)
{
	const struct used_files *used = used_by(m);
	const struct contents *c = f->contents;
	const struct credential_set unloaded = { .is_invalid = f->is_invalid,
		.is_missing = f->member->name != NULL };
	bool has_set = false;
	struct err err;

	for (size_t i = 0; i < used->n; i++) {
		if (used->at[i] != f)
			continue;
		m->member->has_changes = true;
		if (f->kind != FILE_SIGNING_KEY) {
			used->credentials->sets[i] = c ? c->set : unloaded;
			has_set = true;
		} else if (c && !assertions_take_key(used->assertions, c->key.at, c->key.n, &err)) {
			abort(); /* contents_parse has checked it */
		}
	}
	if (has_set)
		core_set_credentials(m->core, used->credentials);
}

static bool location_is_stale(struct location *l)
{
	const bool has_new_label = file_has_changed(l->label_path, &l->label_version);

	return file_has_changed(l->path, &l->version) || has_new_label;
}

static bool file_is_stale(struct watched_file *f)
{
	const bool is_shared_stale = f->shared.path && location_is_stale(&f->shared);

	return location_is_stale(&f->own) || is_shared_stale;
}

static void contents_release(struct contents *c)
{
	if (c && --c->n_users == 0)
		arena_free(c->arena);
}

static bool file_is_optional(const struct watched_file *f)
{
	return f->kind == FILE_OF_ISSUER && !f->member->name;
}

/* Handles f->err. Returns whether the contents have changed. */
static bool file_fail(struct watched_file *f)
{
	const bool is_absent = f->err.code == ERR_NOT_FOUND;
	/* The last contents would admit callers of a Security's former type, or those whom a list
	 * that is too large denies. */
	const bool ends_access = (is_absent && f->member->name) || f->err.code == ERR_CONFLICT ||
				 f->err.code == ERR_LIMIT;

	if (!file_is_optional(f) || !is_absent)
		ngx_log_error(NGX_LOG_ERR, ngx_cycle->log, 0, "%s \"%s\": %s%s",
			f->kind == FILE_SIGNING_KEY ? "key of backend JWTs" : "credentials",
			f->path, f->err.msg, f->member->log_suffix);
	if (f->contents && !ends_access)
		return false;
	contents_release(f->contents);
	f->contents = NULL;
	f->is_invalid = !is_absent;
	return true;
}

/* Returns loaded contents that suit f and have this digest, or this version if digest is NULL. */
static struct contents *contents_find(const struct watched_file *f,
	const struct file_version *version, const unsigned char *digest)
{
	for (ngx_queue_t *q = files.next; q != &files; q = q->next) {
		const struct watched_file *other = ngx_queue_data(q, struct watched_file, queue);
		struct contents *c = other->contents;

		if (!c || other->kind != f->kind || other->type != f->type)
			continue;
		if (digest && memcmp(c->digest, digest, sizeof(c->digest)) == 0)
			return c;
		if (!digest && str_eq(other->name, f->name) &&
			memcmp(&c->version, version, sizeof(*version)) == 0)
			return c;
	}
	return NULL;
}

/* Returns the contents with this text, which is parsed unless a file already has it. Returns NULL
 * if the text is invalid. */
static struct contents *contents_ensure(struct watched_file *f, const char *text, size_t n)
{
	unsigned char digest[SHA256_BYTES];
	struct contents *c;
	struct arena *a;

	sha256(text, n, digest);
	c = contents_find(f, NULL, digest);
	if (c)
		return c;
	a = arena_new();
	c = arena_alloc(a, sizeof(*c));
	c->arena = a;
	memcpy(c->digest, digest, sizeof(digest));
	if (contents_parse(f, text, n, c))
		return c;
	arena_free(a);
	return NULL;
}

/* Reads the file, and returns whether the contents have changed. The kubelet rewrites all files
 * when any of them changes, which must not empty the caches of other members. */
static bool file_read_contents(struct watched_file *f)
{
	AUTO(arena_auto) struct arena *tmp = arena_new();
	const struct location *from;
	const char *label, *text;
	struct contents *c;
	size_t n = 0;

	/* A file can seem to be missing while the kubelet replaces it. */
	do {
		const bool is_shared = f->own.version.inode == 0 && f->shared.version.inode != 0;

		from = is_shared ? &f->shared : &f->own;
		/* Only the first member that notices the change of a shared file reads it. */
		c = is_shared ? contents_find(f, &from->version, NULL) : NULL;
		label = file_read(tmp, from->label_path, MAX_LABEL, &n, &f->err);
		text = c ? NULL : file_read(tmp, from->path, CREDENTIALS_MAX_BYTES, &n, &f->err);
	} while (file_is_stale(f));
	if (text)
		c = contents_ensure(f, text, n);
	if (!c)
		return file_fail(f);
	c->version = from->version;
	label = label ? arena_dupn(tmp, label, strcspn(label, "\r\n")) : "";
	if (c == f->contents && str_eq(label, f->label))
		return false;
	c->n_users++;
	contents_release(f->contents);
	f->contents = c;
	(void)snprintf(f->label, sizeof(f->label), "%s", label);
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
	contents_release(f->contents);
	arena_free(f->arena);
}

/* The kubelet links new files into a volume only after it has replaced the folder "..data". Reading
 * from there ensures that a shared file appears at the moment at which a member's own one goes. */
static struct location location_new(
	struct arena *a, const char *volume, const char *prefix, const char *name)
{
	const char *data = arena_printf(a, "%s/..data", volume);
	const char *path = arena_printf(
		a, "%s/%s%s", *prefix && access(data, F_OK) == 0 ? data : volume, prefix, name);

	return (struct location){ .path = path, .label_path = arena_printf(a, "%s.version", path) };
}

static struct watched_file *file_ensure(
	const struct apim *m, enum file_kind kind, const char *security, enum scheme_type type)
{
	const char *name =
		security ? arena_printf(m->arena, "%s.json", security) : "backend-jwt.key";
	const struct apim_member *member = security ? m->member : m->root->member;
	const char *prefix = member->name ? arena_printf(m->arena, "%s_", member->name) : "";
	const char *volume = apim_text(m, &m->credentials_dir, "");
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
	f->path = arena_printf(a, "%s/%s%s", volume, prefix, name);
	f->own = location_new(a, volume, prefix, name);
	if (member->name)
		f->shared = location_new(a, volume, "_", name);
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

/* Returns whether the file at index i of used_files.at is that of an issuer with a shared key. */
static bool file_needs_shared_key(const struct apim *m, size_t i)
{
	return used_by(m)->at[i]->kind == FILE_OF_ISSUER &&
	       m->contract->issuers[i - m->contract->n_schemes].shared_key;
}

/* i: an index of used_files.at. */
static bool file_is_lacking(const struct apim *m, size_t i)
{
	const struct watched_file *f = used_by(m)->at[i];

	if (f->contents)
		return false;
	if (!file_is_optional(f) || file_needs_shared_key(m, i))
		return !m->member->current || !file_is_used(f, m->member->current);
	return f->is_invalid || m->contract->issuers[i - m->contract->n_schemes].needs_deny_list;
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

		if (f->contents && f->contents->sha256 && !file_needs_shared_key(m, i))
			json_set_str(
				a, hashes, f->path, arena_printf(a, "%.16s", f->contents->sha256));
		else if (f->kind != FILE_OF_ISSUER || file_needs_shared_key(m, i))
			json_set_str(a, labels, f->name, f->contents ? f->label : NULL);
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
