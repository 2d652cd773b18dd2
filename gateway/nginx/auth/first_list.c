#include "gateway/nginx/auth/first_list.h"

#include "gateway/core/auth/live/reliance.h"
#include "gateway/core/replica/share.h"
#include "gateway/nginx/limit/replicas.h"
#include "gateway/nginx/telemetry/metrics.h"

enum first_list first_list_progress(const struct apim *m)
{
	if (!feature_is_on(m, FEATURE_REVOCATION_POLL))
		return FIRST_LIST_STORED;
	return (enum first_list)metrics_live(m)->progress;
}

static unsigned int pod_callers(const struct apim *m)
{
	unsigned int callers = 0;

	for (const struct apim *revision = m->root->next; revision; revision = revision->next)
		if (revision == revision->member->current)
			callers |= reliance_callers(revision->core);
	return callers;
}

static bool sibling_has_list(const struct apim *m)
{
	struct replicas *p = replicas_of(m);
	bool has_list;

	if (!p)
		return false;
	replicas_lock(p);
	has_list = share_has_full_sibling(replicas_share(p));
	replicas_unlock(p);
	return has_list;
}

static enum share_service pod_service(const struct apim *m)
{
	const enum first_list progress = first_list_progress(m);
	unsigned int callers;

	if (progress == FIRST_LIST_STORED)
		return SERVICE_FULL;
	if (progress == FIRST_LIST_REQUESTED)
		return SERVICE_NONE;
	callers = pod_callers(m);
	if (!(callers & CALLERS_OF_PORTAL))
		return SERVICE_FULL;
	if (progress == FIRST_LIST_OVERDUE && (callers & CALLERS_OTHER) && !sibling_has_list(m))
		return SERVICE_PARTIAL;
	return SERVICE_NONE;
}

void first_list_advance(const struct apim *m, enum first_list progress)
{
	struct replicas *p = replicas_of(m);
	enum share_service service;

	if (progress > first_list_progress(m))
		metrics_live(m)->progress = progress;
	if (!p)
		return;
	service = pod_service(m);
	replicas_lock(p);
	share_set_service(replicas_share(p), service);
	replicas_unlock(p);
}

bool first_list_is_awaited(const struct apim *m)
{
	return pod_service(m) == SERVICE_NONE;
}
