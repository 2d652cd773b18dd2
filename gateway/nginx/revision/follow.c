/* Follows the offer, the file in which the launcher lists the members and their revisions. One
 * timer and one inotify descriptor serve all members.
 *
 * `root` is the module's state that outlives revisions. */
#include "gateway/nginx/revision/follow.h"

#include <libgen.h>
#include <malloc.h>

#include "gateway/nginx/auth/revocation_files.h"
#include "gateway/nginx/client/certificates.h"
#include "gateway/nginx/credential_files.h"
#include "gateway/nginx/revision/members.h"
#include "gateway/nginx/revision/progress.h"
#include "gateway/nginx/revision/report.h"
#include "gateway/nginx/revision/revision.h"
#include "gateway/nginx/revision/trial.h"
#include "gateway/nginx/tick.h"
#include "lib/base/file.h"
#include "lib/base/map.h"

enum {
	WAIT_MS = 50,	/* during the start, and while a revision waits for keys */
	POLL_MS = 1000, /* without inotify, or while a revision is loaded but not served */
};

/* This worker's state. Only the event loop uses it. */
static struct {
	ngx_event_t timer;
	ngx_connection_t *watch; /* NULL if inotify is not available */
	const char *path;	 /* of the offer */
	struct file_version version;
	struct arena *arena; /* of the offer */
	struct offer offer;
	struct trials *members; /* a list that begins with the default member */
} follower;

/* ---- the offer ---- */

/* Passes each member its entry, deletes the members without one, and adds the new ones. */
static void members_update(const struct offer *offer)
{
	AUTO(arena_auto) struct arena *tmp = arena_new();
	struct trials **link = &follower.members;
	struct map offered = { 0 };
	struct map known = { 0 };

	for (size_t i = 0; i < offer->n_members; i++)
		map_set(tmp, &offered, MAP_KEY(offer->members[i].id), &offer->members[i]);
	while (*link) {
		struct trials *t = *link;
		const struct member_offer *entry = map_get(&offered, MAP_KEY(t->offer.id));

		if (entry || !t->member->name) {
			trials_set_offer(t, entry);
			map_set(tmp, &known, MAP_KEY(t->offer.id), t);
			link = &t->next;
		} else {
			*link = t->next;
			trials_delete(t);
		}
	}
	for (size_t i = 0; i < offer->n_members; i++) {
		const struct member_offer *entry = &offer->members[i];

		if (map_get(&known, MAP_KEY(entry->id)))
			continue;
		*link = trials_new(apim_member_new(entry->name));
		trials_set_offer(*link, entry);
		link = &(*link)->next;
	}
}

/* Returns whether there is a new offer. */
static bool offer_poll(void)
{
	struct offer offer;
	struct arena *a;
	struct err err;

	if (!file_has_changed(follower.path, &follower.version))
		return false;
	a = arena_new();
	if (!offer_read(a, follower.path, &offer, &err)) {
		/* Retry at the next poll, since the worker may only be out of file descriptors. */
		follower.version = (struct file_version){ 0 };
		arena_free(a);
		return false;
	}
	members_update(&offer);
	arena_free(follower.arena);
	follower.arena = a;
	follower.offer = offer;
	return true;
}

/* ---- following ---- */

static void members_resume(struct apim *root)
{
	for (struct trials *t = follower.members; t; t = t->next)
		trials_resume(root, t);
}

static void changes_publish(const struct apim *root)
{
	member_routes_begin(root);
	for (const struct trials *t = follower.members; t; t = t->next) {
		member_routes_add(t->member, t->offer.base_paths);
		if (t->member->has_changes)
			report_publish(root, t);
		t->member->has_changes = false;
	}
	(void)malloc_trim(0);
}

static bool start_is_complete(const struct apim *root)
{
	for (const struct trials *t = follower.members; t; t = t->next) {
		if (t->offer.is_late)
			continue;
		if (!trials_have_started(root, t))
			return false;
		if (follower.offer.is_rollout && t->offer.accepted.contract && !t->member->current)
			return false;
	}
	return !follower.offer.is_incomplete;
}

static bool all_revisions_are_current(const struct apim *root)
{
	for (const struct apim *m = root->next; m; m = m->next)
		if (!apim_is_current(m))
			return false;
	return true;
}

/* Rereads changed files, and advances the trials of all members. `is_notified` means that a watched
 * folder has changed. */
static void follow_run(struct apim *root, bool is_notified)
{
	bool is_waiting = false;
	bool has_changes;

	if (ngx_exiting)
		return;
	credential_files_poll(root, is_notified);
	revocation_files_poll(root);
	certificates_poll(root);
	has_changes = offer_poll();
	if (has_changes && !progress_has_started(root))
		members_resume(root);
	for (struct trials *t = follower.members; t; t = t->next) {
		trials_run(root, t);
		is_waiting |= t->is_waiting;
		has_changes |= t->member->has_changes;
	}
	if (has_changes)
		changes_publish(root);
	revisions_sweep(root);
	if (!progress_has_started(root) && start_is_complete(root))
		progress_set_started(root);
	if (is_waiting || !progress_has_started(root))
		tick_schedule(&follower.timer, WAIT_MS);
	else if (!follower.watch || !all_revisions_are_current(root))
		tick_schedule(&follower.timer, POLL_MS);
	else
		tick_schedule(&follower.timer, TICK_IDLE_MS);
}

static void follow_on_timer(ngx_event_t *ev)
{
	follow_run(ev->data, false);
}

static void follow_on_change(ngx_event_t *ev)
{
	const ngx_connection_t *c = ev->data;

	folders_watch_drain(c->fd);
	follow_run(follower.timer.data, true);
}

static void watch_stop(void)
{
	if (follower.watch)
		ngx_close_connection(follower.watch);
	follower.watch = NULL;
}

static void watch_start(const struct apim *root)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const char *const folders[] = { dirname(arena_dup(a, follower.path)),
		dirname(arena_dup(a, apim_text(root, &root->revoked_file, follower.path))),
		apim_text(root, &root->credentials_dir, ""), root->certificates_dir };
	const int fd = folders_watch(folders, ARRAY_LEN(folders));

	if (fd < 0)
		return;
	follower.watch = ngx_get_connection(fd, ngx_cycle->log);
	if (!follower.watch) {
		(void)close(fd);
		return;
	}
	follower.watch->read->log = ngx_cycle->log;
	follower.watch->write->log = ngx_cycle->log;
	follower.watch->read->handler = follow_on_change;
	if (ngx_handle_read_event(follower.watch->read, 0) != NGX_OK)
		watch_stop();
}

bool follow_start(struct apim *root)
{
	follower.path = apim_text(root, &root->offer_file, "");
	follower.members = trials_new(root->member);
	follower.offer.is_incomplete = apim_is_shared(root); /* until an offer has been read */
	(void)offer_poll();
	members_resume(root);
	if (!root->member->current)
		return false;
	follower.timer = (ngx_event_t){
		.handler = follow_on_timer, .data = root, .log = ngx_cycle->log, .cancelable = 1
	};
	watch_start(root);
	follow_run(root, true);
	return true;
}

void follow_stop(struct apim *root)
{
	if (follower.timer.timer_set)
		ngx_del_timer(&follower.timer);
	watch_stop();
	member_routes_clear();
	members_update(&(struct offer){ 0 });
	revisions_free(root);
	arena_free(follower.arena);
}

ngx_int_t follow_report_handler(ngx_http_request_t *r)
{
	return report_send(r, follower.members);
}
