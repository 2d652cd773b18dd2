#include "portal/identity/task.h"

#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/core/catalog.h"
#include "portal/core/fault.h"
#include "portal/core/identity.h"
#include "portal/core/indexer.h"
#include "portal/core/override.h"
#include "portal/core/portal.h"
#include "portal/core/txn.h"
#include "portal/identity/former_names.h"
#include "portal/identity/join.h"
#include "portal/identity/returning.h"
#include "portal/identity/review.h"
#include "portal/rest/application/blocked_owners.h"
#include "portal/rest/application/owned.h"
#include "portal/rest/application/subscribers.h"
#include "portal/rest/record.h"
#include "portal/token/coverage.h"
#include "portal/token/spared.h"

enum {
	/* The APIs or imports in one transaction. Each may conflict once with another replica. */
	MAX_BATCH = 12,
	/* An absent API is remembered at least as long as its usage is reported. */
	REMEMBER_S = 90 * 24 * 3600,
};

/* A transaction can write each application only once, so the first such write ends the batch. */
static bool batch_is_full(const struct txn *t, size_t n)
{
	vec_foreach (const struct txn_change *, c, &t->changes)
		if (c->ref.kind == KIND_PORTAL_APPLICATION)
			return true;
	return n == MAX_BATCH || t->response.status >= 400;
}

/* ---- the ids of documents ---- */

static struct ref identity_ref(struct txn *t, const struct api_identity *api)
{
	return (struct ref){ KIND_CONFIG_MAP, t->portal->ns,
		identity_config_map(t->arena, api->gateway) };
}

static bool credentials_revoke(struct txn *t, struct application *app, struct subscription *s)
{
	return subscription_revoke(t, app, s);
}

static bool document_has_lost_name(const struct api_identity *api, const struct entry *e)
{
	vec_foreach (const struct document_identity *, d, &api->documents)
		if (d->has_lost_name && str_eq(d->id, e->usage_id))
			return true;
	return false;
}

/* Revokes the credentials that may name a title and version which now belong to another document of
 * the same API. Gateways would accept them for that document. */
static bool lost_names_revoke(struct txn *t, const struct api_identity *api)
{
	struct vec applications = { 0 };
	struct vec entries = { 0 };

	vec_foreach (struct entry *, e, catalog_documents(t->portal->catalog)) {
		struct vec subscribers;

		if (!document_has_lost_name(api, e))
			continue;
		vec_add(t->arena, &entries, e);
		subscribers = subscribers_of(t, e);
		vec_foreach (char *, id, &subscribers)
			if (!vec_has_str(&applications, id))
				vec_add(t->arena, &applications, id);
	}
	/* A transaction writes an application only once, so the subscribers wait for a later one.
	 */
	if (spared_keys_revoke_at(t, &entries))
		return false;
	return subscriptions_change(t, &applications, &entries, credentials_revoke);
}

/* Reads the ConfigMap, and then the API's first PortalAPI. That updates the catalog, so a replica
 * whose cache lags does not undo what another one has stored. */
static bool identity_read(struct txn *t, const struct api_identity *api, const struct json **ret)
{
	const struct json *first;

	return txn_get(t, identity_ref(t, api), ret) &&
	       txn_get(t, gateway_ref(t->arena, KIND_PORTAL_API, api->gateway), &first);
}

static void identity_store(struct txn *t, const struct api_identity *api)
{
	const struct json *stored = NULL;
	struct api_identity pruned;

	if (api->stored && (!identity_read(t, api, &stored) || !lost_names_revoke(t, api)))
		return;
	pruned = former_names_prune(t, api);
	txn_put_config_map(
		t, stored, identity_ref(t, api).name, identity_encode(t->arena, &pruned));
}

/* ---- absent APIs ---- */

static void application_note(void *arg, const struct application *app UNUSED)
{
	*(bool *)arg = true;
}

static bool document_has_spared_keys(struct txn *t, const struct entry *e)
{
	bool is_found = false;

	applications_each_spared(t, e, application_note, &is_found);
	return is_found;
}

static bool api_is_referenced(struct txn *t, const struct api_identity *api)
{
	vec_foreach (const struct entry *, e, catalog_documents(t->portal->catalog))
		if (str_eq(e->gateway, api->gateway) &&
			(e->join == JOIN_DONE || subscribers_of(t, e).n > 0 ||
				document_has_spared_keys(t, e)))
			return true;
	return false;
}

/* Deletes an API's state records and its identity. */
static void api_forget(struct txn *t, const struct api_identity *api)
{
	const struct json *stored;

	if (!identity_read(t, api, &stored) || !stored)
		return;
	vec_foreach (const struct document_identity *, d, &api->documents) {
		const struct json *record =
			indexer_get(t->portal->portal_apis, t->arena, t->portal->ns, d->id);

		if (meta_annotation(record, CATALOG_STATE_OF))
			txn_delete(t, record);
		blocked_owners_delete(t, d->id);
	}
	txn_delete(t, stored);
}

/* Queues the write that an API's identity needs, and returns whether it needs one. */
static bool identity_advance(struct txn *t, const struct api_identity *api)
{
	struct api_identity absent = *api;

	if (api->has_changed) {
		if (!returning_review(t, api))
			identity_store(t, api);
		return true;
	}
	if (api->is_unreadable || api->running.n > 0 ||
		(api->absent_s > 0 && t->now_s < api->absent_s + REMEMBER_S))
		return false;
	absent.absent_s = t->now_s;
	if (api->absent_s == 0 || api_is_referenced(t, api))
		identity_store(t, &absent);
	else
		api_forget(t, api);
	return true;
}

/* ---- overrides ---- */

/* Queues the write that removes a record's ended overrides or converts those of an earlier release,
 * and returns whether it needs one. */
static bool record_advance(struct txn *t, const struct entry *e)
{
	struct json *remaining;
	const struct json *current;
	struct record r;

	if (!e->record || e->is_declared_unknown)
		return false;
	remaining = overrides_remaining(t->arena, e);
	if (!e->has_released_overrides && json_equal(remaining, e->overrides))
		return false;
	/* Reading the PortalAPI updates the cache, which may be older than the override. */
	if (record_open(t, e, &r) && txn_get(t, e->document, &current)) {
		r.overrides = remaining;
		record_write(t, &r);
	}
	return true;
}

/* ---- the task ---- */

static bool identities_advance(struct txn *t)
{
	size_t n = 0;

	vec_foreach (const struct api_identity *, api, catalog_identities(t->portal->catalog))
		if (!batch_is_full(t, n) && identity_advance(t, api))
			n++;
	return n > 0;
}

static bool joins_advance(struct txn *t)
{
	size_t n = 0;

	vec_foreach (const struct entry *, e, catalog_entries(t->portal->catalog))
		if (!batch_is_full(t, n) && join_advance(t, e))
			n++;
	return n > 0;
}

static bool overrides_advance(struct txn *t)
{
	size_t n = 0;

	vec_foreach (const struct entry *, e, catalog_documents(t->portal->catalog))
		if (!batch_is_full(t, n) && record_advance(t, e))
			n++;
	vec_foreach (const struct entry *, e, catalog_entries(t->portal->catalog))
		if (!e->gateway && !batch_is_full(t, n) && record_advance(t, e))
			n++;
	return n > 0;
}

void identity_maintain(struct txn *t)
{
	t->caller.user = "portal-svc"; /* for events */
	t->response.status = 202;
	/* Each step builds on what the one before it has stored. */
	if (identities_advance(t) || joins_advance(t) || overrides_advance(t) ||
		review_advance(t) || t->response.status >= 400)
		return;
	t->response.status = 204;
	vec_foreach (const struct api_identity *, api, catalog_identities(t->portal->catalog))
		if (api->is_unreadable)
			fault_reply(t, 500,
				"%s is damaged, so API %s is not listed: restore the ConfigMap from a backup",
				ref_text(t->arena, identity_ref(t, api)), api->gateway);
}
