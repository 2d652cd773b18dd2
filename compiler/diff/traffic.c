#include "compiler/diff/traffic.h"

#include "compiler/openapi/endpoint.h"
#include "compiler/setting/backends.h"
#include "compiler/setting/setting.h"
#include "gateway/core/error_body.h"
#include "gateway/core/http/source_ranges.h"
#include "lib/base/err.h"
#include "lib/json/json.h"

/* Compares two templates as JSON. Each may be NULL. */
static bool error_bodies_are_equal(struct arena *a, const char *x, const char *y)
{
	struct err ignored;

	if (!x || !y)
		return x == y;
	return json_equal(error_body_parse(a, x, &ignored), error_body_parse(a, y, &ignored));
}

void diff_source_ranges(struct diff *d)
{
	struct model *fresh = d->fresh_model;
	const struct contract_api *x = &d->old_model->contract, *y = &fresh->contract;
	const struct place ranges = setting_place(fresh, NULL, "x-apim-source-ranges");

	if (!source_ranges_contain(y->source_ranges, x->source_ranges))
		reader_refuse(d->fresh, "SourceRangesNarrowed", ranges,
			"some addresses that could call the API get 403 now");
	if (!source_ranges_contain(x->source_ranges, y->source_ranges))
		reader_warn(d->fresh, "OperationOpened", ranges,
			"more addresses can call the API; check that they may");
}

void diff_error_format(struct diff *d)
{
	struct model *fresh = d->fresh_model;
	const struct contract_api *x = &d->old_model->contract, *y = &fresh->contract;

	if (!error_bodies_are_equal(d->a, x->error_body, y->error_body))
		reader_refuse(d->fresh, "ErrorFormatChanged",
			setting_place(fresh, NULL, "x-apim-error-body"),
			"the gateway's errors have other bodies");
	else if (!y->error_body && x->errors != y->errors)
		reader_refuse(d->fresh, "ErrorFormatChanged",
			setting_place(fresh, NULL, "x-apim-errors"),
			"the gateway's errors have other bodies, and failures of backends other statuses");
}

void diff_body_size(
	struct diff *d, const struct model_operation *old, const struct model_operation *fresh)
{
	const int64_t before = old->contract.max_body_bytes, now = fresh->contract.max_body_bytes;
	const bool has_no_body = fresh->method == METHOD_GET || fresh->method == METHOD_HEAD;

	if (now > 0 && (before == 0 || now < before) && !has_no_body)
		reader_refuse(d->fresh, "ValuesNarrowed", fresh->place,
			"request bodies of more than %lld bytes get 413 now", (long long)now);
}

/* Reports only what a rule changes, because a released API may turn compression on or off without a
 * warning. */
void diff_compression(
	struct diff *d, const struct model_operation *old, const struct model_operation *fresh)
{
	static const char name[] = "x-apim-compression";
	const struct place was = setting_place(d->old_model, old, name);
	const struct place now = setting_place(d->fresh_model, fresh, name);
	const bool compresses = fresh->contract.traffic->compresses;

	if ((was.at || now.at) && old->contract.traffic->compresses != compresses)
		reader_warn(d->fresh, "BehaviorChanged", now.at ? now : was,
			"responses are %s; check that callers can cope with it",
			compresses ? "compressed now" : "no longer compressed");
}

/* Warns if `backends` moves single operations, or takes the place of an endpoint that handled
 * failures. Other weights, and other URLs for the whole API, are ordinary steps of a release. */
static void routing_compare(
	struct diff *d, const struct model_operation *old, const struct model_operation *fresh)
{
	const struct contract_endpoint *was = &old->production->contract;
	const struct contract_endpoint *now = &fresh->production->contract;
	const bool has_own_list =
		backends_are_given(d->old_model, old) || backends_are_given(d->fresh_model, fresh);
	const bool is_replaced = d->fresh_model->backends && !d->old_model->backends;
	const bool loses_own_backend = is_replaced && old->production != d->old_model->production;
	const bool loses_retries = backends_are_retried(old, old->production) &&
				   (!backends_are_retried(fresh, fresh->production) ||
					   retry_codes_of(fresh->contract.traffic, now)->n <
						   retry_codes_of(old->contract.traffic, was)->n);

	if ((has_own_list || loses_own_backend) &&
		!endpoints_have_same_targets(old->production, fresh->production))
		reader_warn(d->fresh, "BehaviorChanged", fresh->place,
			"goes to other backends now; check that they serve this operation");
	if (is_replaced && (loses_retries || (was->breaker && !now->breaker)))
		reader_warn(d->fresh, "BehaviorChanged", fresh->production->place,
			"replaces a backend that had retries or a circuit breaker; to keep them, set retries, retryOn and circuitBreaker");
}

void diff_backends(
	struct diff *d, const struct model_operation *old, const struct model_operation *fresh)
{
	if (old->is_mocked && (fresh->is_mocked || fresh->production))
		return;
	if (fresh->is_mocked)
		reader_refuse(d->fresh, "BackendRemoved", fresh->place,
			"is mocked now: examples answer instead of the backend");
	else if ((old->production || old->is_mocked) && !fresh->production)
		reader_refuse(d->fresh, "BackendRemoved", fresh->place,
			"has no production backend any more");
	else if (old->sandbox && !fresh->sandbox)
		reader_refuse(d->fresh, "BackendRemoved", fresh->place,
			"has no sandbox backend any more");
	else if (old->production && fresh->production)
		routing_compare(d, old, fresh);
}
