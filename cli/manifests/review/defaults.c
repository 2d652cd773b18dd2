#include "cli/manifests/review/defaults.h"

#include "cli/manifests/cluster.h"
#include "cli/manifests/review/findings.h"
#include "gateway/core/contract/contract.h"
#include "lib/api/security.h"
#include "lib/base/span.h"
#include "lib/conf/conf.h"
#include "lib/json/json.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

static const struct json *config_map_get(const struct cluster *c, const char *name)
{
	return cluster_get(c, (struct ref){ KIND_CONFIG_MAP, c->system_ns, name });
}

/* Returns whether a key has a value in force, which may be its last valid one. The path has the
 * form "CONFIGMAP.KEY". */
static bool key_is_set(const struct cluster *c, enum conf_object o, const char *path)
{
	struct conf_input in = { 0 };

	in.objects[o] = config_map_get(c, conf_object_name(o));
	in.kept[o] = json_get(config_map_get(c, CONF_STATUS), "data");
	return json_get(conf_valid(c->arena, &in, o), path) != NULL;
}

/* The stored status shows what the running operator trusts. */
void defaults_review_sample_certificate(struct review *r)
{
	const struct cluster *c = r->cluster;
	const struct json *security =
		cluster_get(c, (struct ref){ KIND_SECURITY, c->system_ns, DEFAULT_SECURITY });

	if (status_condition(security, COND_KEY_COMPROMISED) &&
		!key_is_set(c, CONF_CONTROLLER, "controller-config.trustSampleCertificate"))
		review_change(r,
			"trustSampleCertificate is not set, so the default Security will refuse tokens that are signed with WSO2's public sample key; give their callers other tokens and set it to \"false\", or set it to \"true\" to let anybody sign tokens");
}

void defaults_review_backends(struct review *r, const struct contract *contract)
{
	if (key_is_set(r->cluster, CONF_APIM, "apim-config.verifyHostname"))
		return;
	for (size_t i = 0; i < contract->n_endpoints; i++) {
		const struct contract_endpoint *e = &contract->endpoints[i];

		for (size_t u = 0; u < e->n_urls; u++)
			if (span_starts_nocase(span_of(e->urls[u]), "https:"))
				review_change(r,
					"calls to %.200s will fail unless its certificate is for that host, because verifyHostname of ConfigMap apim-config is not set; check the certificate and set the key to \"true\", or set it to \"false\" to accept any host name",
					e->urls[u]);
	}
}
