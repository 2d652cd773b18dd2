/* The metrics of a pod of the bus. */
#ifndef BUS_ACCESS_METRICS_H
#define BUS_ACCESS_METRICS_H

struct probe;
struct quota_store;

/* Replaces the text that the probe serves at /metrics. is_healthy is the result of the server's own
 * health check, and store_dir a folder on its volume. */
void pod_metrics_export(struct probe *probe, const struct quota_store *quotas, bool is_healthy,
	const char *store_dir);

#endif
