#include "api-svc/validate/member.h"

#include <string.h>

#include "api-svc/image/build.h"
#include "api-svc/inputs/inputs.h"
#include "api-svc/inputs/securities.h"
#include "api-svc/pod/variables.h"
#include "api-svc/stage/release.h"
#include "gateway/core/contract/contract.h"
#include "lib/api/security.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/reasons.h"

#define REMEDY "or remove spec.sharedGateway"

void member_validate(struct inputs *in)
{
	vec_foreach (const struct api_env *, e, &in->api.env) {
		if (str_eq(e->name, "OTEL_SERVICE_NAME"))
			finding_add(&in->findings, FINDING_INVALID_ENV, "spec.environmentVariables",
				"OTEL_SERVICE_NAME cannot be set, because a member's traces have the API's name; remove the variable, " REMEDY);
		else if (!variable_is_for_backend(e->name))
			finding_add(&in->findings, FINDING_INVALID_ENV, "spec.environmentVariables",
				"%.100s would apply to all members of the gateway; set it in SharedGateway \"%s\", " REMEDY,
				e->name, in->api.shared_gateway);
		else if (strstr(e->value, "$("))
			finding_add(&in->findings, FINDING_INVALID_ENV, "spec.environmentVariables",
				"%.100s contains \"$(\", which Kubernetes expands only in the API's own pods; write the value itself, " REMEDY,
				e->name);
	}
	json_foreach (sidecar, in->sidecars)
		inputs_problem(in, PROBLEM_INVALID, REASON_INVALID_FIELD,
			"mode: backend \"%s\" is a sidecar, which needs the API's own pods; use privateJet in spec.mode, x-wso2-mode and the TargetEndpoint, " REMEDY,
			json_get_str(sidecar, "name"));
}

void member_validate_features(struct inputs *in, const struct contract *c)
{
	for (const struct contract_api *api = c->apis; api < c->apis + c->n_apis; api++)
		if (api->transport.client_cert != CLIENT_CERT_NONE)
			inputs_problem(in, PROBLEM_INVALID, REASON_INVALID_DEFINITION,
				"x-wso2-mutual-ssl: client certificates need the API's own pods; remove the extension, " REMEDY);
}

static bool security_has_users(const struct inputs *in, const char *name)
{
	struct security_policy policy;

	if (!securities_policy_get(in, name, &policy))
		return false;
	vec_foreach (const struct security_policy_entry *, e, &policy.entries)
		if (e->username)
			return true;
	return false;
}

/* These endpoints have no base path, so a shared gateway cannot tell which member is meant. */
static void endpoints_warn(struct inputs *in, const struct contract *c)
{
	for (const struct contract_scheme *s = c->schemes; s < c->schemes + c->n_schemes; s++)
		if (s->type == SCHEME_API_KEY && security_has_users(in, s->security))
			finding_add(&in->findings, FINDING_ADJUSTED, "spec.sharedGateway",
				"a shared gateway has no /apikey, so the users of Security \"%s\" cannot get keys there; use the portal or spec.consumers, " REMEDY,
				s->security);
	for (const struct contract_endpoint *e = c->endpoints; e < c->endpoints + c->n_endpoints;
		e++)
		if (e->key_manager)
			finding_add(&in->findings, FINDING_ADJUSTED, "spec.sharedGateway",
				"a shared gateway does not relay /token to the key manager of Security \"%s\"; let clients call the key manager, " REMEDY,
				e->key_manager->security);
}

static void image_check(struct inputs *in, const struct build *b)
{
	if (in->api.image && !in->api.rollback_to && !build_reproduces_image(in, b))
		inputs_problem(in, PROBLEM_INVALID, REASON_IMAGE_MISMATCH,
			"spec.image: shared pods load the API's documents and hooks, and only an image's tag shows that it has the same ones; "
			"name an image that this version of the operator built from them as NAME:TAG or NAME:TAG@DIGEST, remove the field, " REMEDY);
	else if (in->rollback.entry && !build_reproduces_image(in, b))
		inputs_problem(in, PROBLEM_INVALID, REASON_IMAGE_MISMATCH,
			"spec.rollbackTo: shared pods load the API's documents and hooks, which do not have this image's hash; apply those that it was built from, remove the field, " REMEDY);
}

static void size_check(struct inputs *in, const struct build *b)
{
	const struct stage release = release_make(in, b);
	const size_t bytes = strlen(release.text) + release_files_bytes(release.files);

	if (bytes > RELEASE_MAX_BYTES)
		inputs_problem(in, PROBLEM_INVALID, REASON_SHARED_GATEWAY_FULL,
			"spec.definition: the documents and settings take %zu KiB when compressed, and a member may have %d KiB; divide the operations among several APIs, " REMEDY,
			bytes / 1024, RELEASE_MAX_BYTES / 1024);
}

void member_validate_build(struct inputs *in, const struct build *b)
{
	member_validate_features(in, b->contract);
	endpoints_warn(in, b->contract);
	image_check(in, b);
	size_check(in, b);
}
