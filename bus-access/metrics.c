#include "bus-access/metrics.h"

#include <sys/statvfs.h>

#include "bus-access/quota/quota.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/svc/probe.h"

enum {
	MAX_TEXT = 4096,
};

void pod_metrics_export(struct probe *probe, const struct quota_store *quotas, bool is_healthy,
	const char *store_dir)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct statvfs volume;
	struct str text;

	str_init(&text, a, MAX_TEXT);
	str_addf(&text, "apim_store_used_ratio{store=\"quotas\"} %.3f\n",
		tenants_used_ratio(&quotas->tenants));
	str_addf(&text, "apim_bus_server_healthy %d\n", is_healthy);
	/* The server notices a full volume only at its next write. */
	if (statvfs(store_dir, &volume) == 0)
		str_addf(&text, "apim_bus_volume_free_bytes %llu\n",
			(unsigned long long)volume.f_bavail * volume.f_frsize);
	for (int i = 0; quotas->replicas > 1 && i < quotas->replicas; i++)
		str_addf(&text, "apim_bus_server_expected{server=\"nats-%d\"} 1\n", i);
	probe_metrics(probe, text.ptr, text.len);
}
