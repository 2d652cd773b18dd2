#include "compiler/lint/dropped_backends.h"

#include "compiler/openapi/endpoint.h"
#include "compiler/setting/backends.h"

static void member_warn(struct reader *r, const struct model_endpoint *declared, const char *member,
	const char *fields)
{
	const struct place config = place_get(r, declared->place, "advanceEndpointConfig");

	reader_warn(r, "BackendDropped", place_get(r, config, member),
		"does not apply, because spec.backends replaces this backend; set %s, or remove it here or with an overlay",
		fields);
}

/* Checks the advanceEndpointConfig of the endpoint that the document gives to the operation. */
static void config_check(
	struct model *m, const struct model_operation *op, const struct model_endpoint *declared)
{
	const struct contract_endpoint *c = &declared->contract;
	const bool has_retry_on = m->retry_on.n > 0 || op->contract.traffic->retry_codes.n > 0;
	struct reader *r = &m->reader;

	if (c->timeout_ms > 0 && op->contract.timeout_ms == 0)
		member_warn(r, declared, "timeoutInMillis", "spec.timeoutSeconds");
	if (c->retry_codes.n > 0 && !has_retry_on && backends_are_retried(op, declared))
		member_warn(r, declared, "retryConfig", "spec.retries and spec.retryOn");
	else if (c->retries > 0 && op->contract.attempts == 0)
		member_warn(r, declared, "retryConfig", "spec.retries");
	if (c->breaker && !m->breaker)
		member_warn(r, declared, "circuitBreaker", "spec.circuitBreaker");
}

/* Checks the endpoint's password and failover. No setting shows that they are replaced. */
static void endpoint_check(struct reader *r, const struct model_endpoint *declared)
{
	if (declared->contract.username)
		reader_warn(r, "BackendDropped", place_get(r, declared->place, "securityConfig"),
			"does not apply, because spec.backends replaces this backend; give the credentials with spec.backendSecrets, and remove them here or with an overlay");
	if (declared->contract.failover)
		reader_warn(r, "BackendDropped", place_get(r, declared->place, "type"),
			"the failover order does not apply, because spec.backends shares the calls by weight; omit that field to keep the order, or remove the type here or with an overlay");
}

/* Checks one operation, given the document's endpoints for it and for the root. Both may be NULL.
 */
static void operation_check(struct model *m, const struct model_operation *op,
	const struct model_endpoint *own, const struct model_endpoint *root)
{
	const struct model_endpoint *declared = own ? own : root;
	const bool is_elsewhere = own && !endpoints_have_same_targets(own, root) &&
				  !endpoints_have_same_targets(own, m->backends);

	if (is_elsewhere)
		reader_warn(&m->reader, "BackendDropped", op->place,
			"has its own backend, but its calls go to spec.backends; choose its backend with a rule such as {match: \"%s %.200s\", backends: [{url: URL}]}",
			operation_method(op), op->template);
	if (!declared)
		return;
	endpoint_check(&m->reader, declared);
	config_check(m, op, declared);
}

void dropped_backends_warn(struct model *m)
{
	if (!m->backends || !m->backends->place.is_field || m->reader.diagnostics->errors > 0)
		return;
	/* The replaced endpoints are read into another model, because they may be invalid or name
	 * missing TargetEndpoints. */
	struct model scratch = { .reader = m->reader, .title = m->title, .version = m->version };
	struct toolkit_diagnostics ignored = { 0 };

	scratch.reader.diagnostics = &ignored;
	const struct model_endpoint *root = endpoint_of_document(&scratch);

	vec_foreach (const struct model_path *, p, &m->paths)
		vec_foreach (const struct model_operation *, op, &p->operations)
			if (op->production == m->backends)
				operation_check(m, op, endpoint_of_operation(&scratch, op), root);
}
