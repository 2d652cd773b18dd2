#include "tests/support/ping.h"

#include "lib/base/err.h"
#include "lib/kube/call.h"

enum {
	MAX_RESPONSE = 64 * 1024,
};

bool kube_ping(struct kube *k, struct err *err)
{
	struct call c = { .verb = VERB_GET,
		.request = { .method = "GET",
			.path = "/readyz",
			.accept = "*/*",
			.max_response = MAX_RESPONSE } };
	bool ok;

	calls_run(k, &c, 1);
	ok = c.status == 403 || call_ok(&c, err);
	calls_free(&c, 1);
	return ok || err_wrap(err, "ping");
}
