#include "gateway/nginx/auth/credential_files.h"

#include <sys/stat.h>

#include "gateway/core/auth/backend_jwt.h"
#include "gateway/core/auth/credentials.h"
#include "lib/base/file.h"
#include "lib/base/str.h"

enum {
	LOOK_MS = 1000
};

struct watched_file {
	struct file_version version;
	struct arena *arena; /* of the credentials in use; NULL: none */
};

struct watch {
	struct apim *apim;
	struct credentials *credentials;
	struct assertions *assertions; /* NULL: backends get no JWT */
	struct watched_file *files;
	ngx_event_t timer;
};

static struct watch *watch_of(const struct apim *m)
{
	return m->features[FEATURE_CREDENTIALS];
}

/* Behind the schemes stands the key that the gateway's own tokens are signed with. */
static size_t n_files(const struct apim *m)
{
	return m->contract->n_schemes + (m->contract->assertion != NULL);
}

static const char *path_of(struct arena *a, const struct apim *m, size_t scheme)
{
	if (scheme == m->contract->n_schemes)
		return arena_printf(a, "%.*s/backend-jwt.key", (int)m->credentials_dir.len,
			m->credentials_dir.data);
	return arena_printf(a, "%.*s/%s.json", (int)m->credentials_dir.len, m->credentials_dir.data,
		m->contract->schemes[scheme].security);
}

static bool read_scheme(struct arena *a, struct credentials *to, const struct apim *m, size_t i)
{
	AUTO(arena_auto) struct arena *tmp = arena_new();
	const char *path = path_of(tmp, m, i);
	struct err err;
	size_t n = 0;
	const char *text = file_read(tmp, path, CREDENTIALS_MAX_BYTES, &n, &err);

	if (text && credentials_read(a, to, m->contract, i, text, n, &err))
		return true;
	ngx_log_error(NGX_LOG_ERR, ngx_cycle->log, 0, "credentials \"%s\": %s", path, err.msg);
	return false;
}

/* One that is broken changes nothing: the one before is used on. */
static void read_key(const struct apim *m)
{
	AUTO(arena_auto) struct arena *tmp = arena_new();
	const char *path = path_of(tmp, m, m->contract->n_schemes);
	struct err err;
	size_t n = 0;
	const char *text = file_read(tmp, path, CREDENTIALS_MAX_BYTES, &n, &err);

	if (!text || !assertions_take_key(watch_of(m)->assertions, text, n, &err))
		ngx_log_error(NGX_LOG_ERR, ngx_cycle->log, 0, "key of backend JWTs \"%s\": %s",
			path, err.msg);
}

/* A file that is missing or invalid keeps its last valid credentials. */
static void scheme_reload(struct watch *w, size_t i)
{
	struct arena *a = arena_new();

	if (!read_scheme(a, w->credentials, w->apim, i)) {
		arena_free(a);
		return;
	}
	core_set_credentials(w->apim->core, w->credentials);
	arena_free(w->files[i].arena);
	w->files[i].arena = a;
}

/* True: a file has changed. */
static bool files_reload(struct watch *w, bool is_first)
{
	AUTO(arena_auto) struct arena *tmp = arena_new();
	const struct apim *m = w->apim;
	bool has_changed = false;

	for (size_t i = 0; i < n_files(m); i++) {
		if (!file_has_changed(path_of(tmp, m, i), &w->files[i].version) && !is_first)
			continue;
		has_changed = true;
		if (i < m->contract->n_schemes)
			scheme_reload(w, i);
		else
			read_key(m);
	}
	return has_changed;
}

static void look(ngx_event_t *ev)
{
	struct watch *w = ev->data;

	if (ngx_exiting)
		return;
	if (files_reload(w, false))
		ngx_log_error(NGX_LOG_NOTICE, ngx_cycle->log, 0, "credentials reloaded");
	ngx_add_timer(&w->timer, LOOK_MS);
}

bool credential_files_start(struct apim *m, ngx_cycle_t *cycle)
{
	size_t n = n_files(m);
	struct watch *w;

	if (n == 0)
		return true;
	w = ngx_pcalloc(cycle->pool, sizeof(*w));
	if (!w)
		return false;
	w->files = arena_alloc(m->arena, n * sizeof(*w->files));
	w->credentials = credentials_new(m->arena, m->contract);
	w->apim = m;
	m->features[FEATURE_CREDENTIALS] = w;
	if (m->contract->assertion)
		w->assertions = assertions_new(m->contract);
	(void)files_reload(w, true);
	w->timer = (ngx_event_t){ .handler = look, .data = w, .log = cycle->log, .cancelable = 1 };
	ngx_add_timer(&w->timer, LOOK_MS);
	return true;
}

const struct credentials *credential_files_get(const struct apim *m)
{
	return watch_of(m) ? watch_of(m)->credentials : NULL;
}

struct assertions *credential_files_assertions(const struct apim *m)
{
	return watch_of(m)->assertions;
}

void credential_files_stop(struct apim *m)
{
	struct watch *w = watch_of(m);

	if (!w)
		return;
	if (w->timer.timer_set)
		ngx_del_timer(&w->timer);
	core_set_credentials(m->core, NULL);
	assertions_free(w->assertions);
	for (size_t i = 0; i < n_files(m); i++)
		arena_free(w->files[i].arena);
	m->features[FEATURE_CREDENTIALS] = NULL;
}
