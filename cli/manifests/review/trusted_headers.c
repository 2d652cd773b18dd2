#include "cli/manifests/review/trusted_headers.h"

#include "api-svc/expose/routes.h"
#include "api-svc/expose/serving_pods.h"
#include "api-svc/inputs/inputs.h"
#include "cli/manifests/review/findings.h"
#include "gateway/core/auth/external/authorization.h"
#include "gateway/core/http/header.h"

static void service_review(
	struct review *r, const struct contract_authorization *service, bool trusts_proxy)
{
	if (!service_is_forward(service))
		review_possible_change(r,
			"authorization: a call will get 403 if OPA at %.200s returns a header that callers could send; "
			"list each header that its policy returns in headers.request.remove",
			service->url);
	for (size_t i = 0; trusts_proxy && i < service->response_headers.n; i++)
		if (header_identity_family(span_of(service->response_headers.at[i])) !=
			IDENTITY_NONE)
			review_possible_change(r,
				"authorization.responseHeaders: the other identity headers of the family of %.128s will be removed, "
				"even if the proxy in front sets them; list those that the backend needs, and let the service return them",
				service->response_headers.at[i]);
}

void trusted_headers_review(
	struct review *r, const struct inputs *in, const struct contract *contract)
{
	const struct serving_pods pods = serving_pods(in);
	const bool trusts_proxy = pods.trusts_proxy && !pods.checks_peer;

	if (!trusts_proxy && (routes_are_wanted(in) || !pods.has_load_balancer))
		review_possible_change(r,
			"identity headers such as X-Forwarded-User, Remote-User and X-Forwarded-Client-Cert will be removed from calls; "
			"if a proxy in front of the gateway sets them, set trustedProxies in ConfigMap controller-config");
	if (pods.trusts_proxy && in->conf.https_only)
		review_possible_change(r,
			"httpsOnly: calls that the proxy reports with X-Forwarded-Proto: http will be redirected or refused; "
			"if a load balancer ends TLS before that proxy, make both forward this header, or turn httpsOnly off");
	for (size_t i = 0; contract && i < contract->n_apis; i++)
		for (size_t k = 0; api_service(&contract->apis[i], k); k++)
			service_review(r, api_service(&contract->apis[i], k), trusts_proxy);
}
