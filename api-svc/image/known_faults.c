#include "api-svc/image/known_faults.h"

#include "api-svc/inputs/inputs.h"
#include "api-svc/inputs/stage_version.h"
#include "gateway/core/contract/contract.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/plan/reasons.h"

enum {
	MAX_EFFECTS_BYTES = 1024,
};

struct known_fault {
	bool (*affects)(const struct contract_api *api, const struct contract_operation *op);
	const char *effect;
};

/* Returns whether a hook asks for the body. It parses the script's text, because only the gateway's
 * loader sets script->body. */
static bool hook_reads_body(const struct contract_script *script)
{
	struct err ignored;
	size_t bytes;

	return script && script_asks(script->text, SCRIPT_MAX_KILOBYTES, &bytes, &ignored) &&
	       bytes > 0;
}

/* Returns whether the gateway buffers the request's body. Mode "report" streams a body of unknown
 * length, so it is not affected. */
static bool request_is_buffered(const struct contract_api *api, const struct contract_operation *op)
{
	return (op->request && validation_of(api, op).requests != VALIDATION_REPORT) ||
	       hook_reads_body(api->hooks.request) || hook_reads_body(op->hooks.request);
}

static bool response_is_cached(const struct contract_api *api, const struct contract_operation *op)
{
	return api->cache_s > 0 && op->method == METHOD_GET;
}

static bool cached_response_is_inspected(
	const struct contract_api *api, const struct contract_operation *op)
{
	return response_is_cached(api, op) &&
	       (op->n_answers > 0 || hook_reads_body(api->hooks.response) ||
		       hook_reads_body(op->hooks.response));
}

static const struct known_fault faults[] = {
	{ request_is_buffered, "an HTTP/2 body can reach the backend as an unchecked request" },
	{ response_is_cached, "the cache can give one caller another's response" },
	{ cached_response_is_inspected, "a range request can get a corrupt response" },
};

static bool contract_is_affected(const struct contract *c, const struct known_fault *fault)
{
	for (const struct contract_api *api = c->apis; api < c->apis + c->n_apis; api++)
		for (size_t i = 0; i < api->n_paths; i++)
			for (size_t k = 0; k < api->paths[i].n_operations; k++)
				if (fault->affects(api, &api->paths[i].operations[k]))
					return true;
	return false;
}

struct check known_faults_check(const struct inputs *in, const struct contract *contract)
{
	struct str effects;

	if (!contract || in->image_stage_version >= STAGE_VERSION_TRANSPARENT)
		return CHECK_NONE;
	str_init(&effects, in->arena, MAX_EFFECTS_BYTES);
	for (size_t i = 0; i < ARRAY_LEN(faults); i++)
		if (contract_is_affected(contract, &faults[i]))
			str_addf(&effects, "%s%s", effects.len > 0 ? ", and " : "",
				faults[i].effect);
	if (effects.len == 0)
		return CHECK_NONE;
	return check_failed(in->arena, COND_IMAGE_OUTDATED, REASON_KNOWN_FAULTS, PATIENCE_NONE,
		"the image of %s is not known to have stageVersion %d, so with this API's settings %s; %s",
		in->rollback ? "spec.rollbackTo" : "spec.image", STAGE_VERSION_TRANSPARENT,
		effects.ptr,
		in->rollback
			? "restore its documents and end the rollback"
			: "build the image again with this operator, and set spec.imageStageVersion");
}
