/* Counters in shared memory, written by all workers, read by whichever answers /metrics.
 *
 * Labels are bounded: operations come from the contract, never from a request. All counters survive
 * edits and reloads.
 */
#ifndef GATEWAY_NGINX_TELEMETRY_METRICS_H
#define GATEWAY_NGINX_TELEMETRY_METRICS_H

#include "gateway/nginx/context.h"
#include "gateway/nginx/telemetry/series.h"

enum spans_outcome {
	SPANS_EXPORTED,
	SPANS_DROPPED,
	SPANS_OUTCOMES,
};

/* The state of polling the portal's revocation list. One worker writes it, and all read it. */
struct live_numbers {
	ngx_atomic_t answered_s; /* when the portal answered last */
	ngx_atomic_t failures;
	ngx_atomic_t progress; /* enum first_list */
};

/* The counters that belong to no member. */
struct pod_series {
	ngx_atomic_t spans[SPANS_OUTCOMES];
	struct live_numbers live;
	ngx_atomic_t lines_lost;
};

/* The upper bounds of the histogram of durations. */
extern const uint64_t metrics_buckets_ms[DURATION_BUCKETS];

struct pod_series *metrics_of_pod(const struct apim *m);
struct live_numbers *metrics_live(const struct apim *m);

bool metrics_configure(ngx_conf_t *cf, struct apim *m);
void metrics_request(struct apim *m, const struct ctx *ctx, ngx_uint_t status, uint64_t ms);
void metrics_upstream_error(struct apim *m, enum upstream_error e);
/* Counts one attempt at a backend that has weights or outlier ejection. `status` is 0 if there was
 * no response. */
void metrics_backend(
	const struct apim *m, const struct contract_target *t, ngx_uint_t status, uint64_t ms);
/* These record an ejection. `target` is an index into contract.targets, and until_ms is 0 if an
 * edit has ended the ejection. */
void metrics_ejection(const struct apim *m, size_t target);
void metrics_ejected_until(const struct apim *m, size_t target, int64_t until_ms);
void metrics_over_budget(const struct apim *m, enum budget_kind kind);
void metrics_authorization(const struct apim *m, const struct authorization *result);
void metrics_spans(struct apim *m, enum spans_outcome o, unsigned int n);
void metrics_lines_lost(const struct apim *m, size_t n);
void metrics_hook(const struct apim *m, bool is_response, unsigned int outcome);

#endif
