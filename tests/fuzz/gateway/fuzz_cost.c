/* Any response has the same cost in one piece as in many, and an estimate is never 0. */
#include <stdlib.h>
#include <sys/param.h>

#include "gateway/core/limit/cost.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t n);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t n)
{
	const struct span body = { (const char *)data, n };
	struct cost_scan whole = { 0 }, split = { 0 };

	cost_scan_feed(&whole, body);
	for (size_t at = 0, size; at < n; at += size) {
		size = MIN(n - at, 1 + data[at] % 8U);
		cost_scan_feed(&split, (struct span){ body.at + at, size });
	}
	for (int is_whole = 0; is_whole < 2; is_whole++) {
		const struct cost x = cost_scan_result(&whole, is_whole, 0);
		const struct cost y = cost_scan_result(&split, is_whole, 0);

		if (x.source != y.source || x.amount != y.amount ||
			(x.amount > 0) == (x.source == COST_MISSING || x.source == COST_FREE))
			abort();
	}
	if (cost_parse(body).amount > COST_MAX_NUMBER)
		abort();
	return 0;
}
