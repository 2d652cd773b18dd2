#include "watcher/metrics.h"

#include "lib/base/str.h"
#include "lib/base/version.h"
#include "lib/bus/bus.h"
#include "lib/kube/kube.h"
#include "lib/svc/probe.h"
#include "watcher/index.h"
#include "watcher/outages.h"

enum {
	MAX_TEXT = 16 * 1024 * 1024 /* an outage may add two lines for each API */
};

static const int64_t bucket_us[METRICS_BUCKETS] = { 1000, 5000, 20000, 100000, 500000, 2000000 };

void metrics_count_event(struct metrics *f, int64_t latency_us)
{
	size_t i = 0;

	while (i < METRICS_BUCKETS && latency_us > bucket_us[i])
		i++;
	f->latency[i]++;
	f->latency_sum_us += latency_us;
	f->published++;
}

static void add(struct str *s, const char *name, uint64_t n)
{
	str_addf(s, "apim_watcher_%s %llu\n", name, (unsigned long long)n);
}

static void add_latency(struct str *s, const struct metrics *f)
{
	static const char name[] = "apim_watcher_wake_latency_seconds";
	unsigned long long so_far = 0;

	for (size_t i = 0; i < METRICS_BUCKETS; i++) {
		so_far += f->latency[i];
		str_addf(
			s, "%s_bucket{le=\"%g\"} %llu\n", name, (double)bucket_us[i] / 1e6, so_far);
	}
	so_far += f->latency[METRICS_BUCKETS];
	str_addf(s, "%s_bucket{le=\"+Inf\"} %llu\n%s_sum %.6f\n%s_count %llu\n", name, so_far, name,
		(double)f->latency_sum_us / 1e6, name, so_far);
}

static void add_store(struct str *s, const char *store, double ratio)
{
	str_addf(s, "apim_store_used_ratio{store=\"%s\"} %.3f\n", store, ratio);
}

void metrics_export(const struct metrics *f, struct probe *p, struct arena *a,
	const struct index *ix, const struct kube *k, const struct bus *b, bool leading)
{
	struct index_figures known = index_figures(ix);
	struct str s;

	if (!p)
		return;
	str_init(&s, a, MAX_TEXT);
	str_addf(&s, "apim_build_info{service=\"watcher\",version=\"%s\"} 1\n", APIM_VERSION);
	add(&s, "leader", leading);
	add(&s, "objects", known.objects);
	add(&s, "roots", known.roots);
	add(&s, "problems", known.problems);
	add(&s, "certificates_expiring", known.expiring);
	add(&s, "policy_not_applied", known.without_policy);
	add(&s, "access_not_enforced", known.unenforced);
	add(&s, "images_without_documents", known.without_documents);
	add(&s, "upgrade_pending", known.outdated);
	add(&s, "upgrade_stopped", known.upgrade_stopped_by != NULL);
	add(&s, "records", known.records);
	add(&s, "index_bytes", known.bytes);
	add(&s, "wakes_due", known.due);
	add(&s, "wakes_total", f->published);
	add(&s, "wake_failures_total", f->failures);
	add(&s, "comparisons_total", f->comparisons);
	add(&s, "bus_sessions_total", bus_session(b));
	if (known.fullest_gateway)
		str_addf(&s, "apim_store_used_ratio{store=\"member-packs\",object=\"%s\"} %.3f\n",
			known.fullest_gateway, known.fullest_percent / 100.0);
	add_latency(&s, f);
	if (leading && f->has_fullness) {
		add_store(&s, "events", f->fullness.events);
		add_store(&s, "usage-events", f->fullness.usage_events);
		add_store(&s, "statistics", f->fullness.statistics);
		add_store(&s, "bills", f->fullness.bills);
	}
	kube_metrics_add(k, &s);
	outages_export(ix, &s);
	probe_metrics(p, s.ptr, s.len);
}
