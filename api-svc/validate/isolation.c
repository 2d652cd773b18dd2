#include "api-svc/validate/isolation.h"

#include "api-svc/expose/routes.h"
#include "api-svc/inputs/diagnostics.h"
#include "api-svc/inputs/inputs.h"
#include "api-svc/pod/variables.h"
#include "lib/api/field.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

#define PASSWORD_REMEDY "put it into a Secret and name that in spec.backendSecrets"

/* ---- variables ---- */

/* Returns whether a tenant may set the variable. None of these affects the gateway's files, secrets
 * or checks. */
static bool variable_is_allowed(const char *name)
{
	static const char *const allowed[] = { "GATEWAY_DRAIN_SECONDS", "GATEWAY_LIMIT_COUNTERS",
		"GATEWAY_LOG_LEVEL", "GATEWAY_PRE_STOP_SECONDS", "GATEWAY_REVISION_HEADER",
		"GATEWAY_WORKERS", "OTEL_RESOURCE_ATTRIBUTES", "OTEL_SERVICE_NAME",
		"OTEL_TRACES_SAMPLER", "OTEL_TRACES_SAMPLER_ARG" };

	for (size_t i = 0; i < ARRAY_LEN(allowed); i++)
		if (str_eq(name, allowed[i]))
			return true;
	return strstr(name, "_endpoint_") || str_ends(name, "_basic_username");
}

/* Returns why the API may not set the variable, or NULL if it may. */
static const char *variable_check(const struct inputs *in, const struct api_env *e)
{
	if (str_ends(e->name, "_basic_password"))
		return "is a password, which role view can read here; " PASSWORD_REMEDY;
	if (!variable_is_allowed(e->name))
		return "is not among the variables that an API may set (docs/security.md); remove it";
	if (str_eq(e->name, "GATEWAY_LOG_LEVEL") && str_starts(e->value, "debug"))
		return "is debug, at which nginx logs passwords and tokens; use info";
	if (strstr(e->value, "$("))
		return "contains \"$(\", which would insert another variable; write the value itself";
	vec_foreach (const struct conf_mount *, m, &in->conf.mounts)
		if (json_get(variables_of_mount(in, m), e->name))
			return "is set by the operator's mgw-deployment-configs; remove it";
	return NULL;
}

static void check_variables(struct inputs *in)
{
	vec_foreach (const struct api_env *, e, &in->api.env) {
		const char *wrong = variable_check(in, e);

		if (wrong)
			finding_add(&in->findings, FINDING_INVALID_ENV, "spec.environmentVariables",
				"tenantIsolation refuses %.100s: it %s", e->name, wrong);
	}
}

/* ---- passwords ---- */

/* Refuses backend passwords in mounts that all gateways share. These variables are matched by a
 * document's title, so any tenant could copy the title and have the password sent to their own
 * backend. */
static void check_mounted_passwords(struct inputs *in)
{
	vec_foreach (const struct conf_mount *, m, &in->conf.mounts)
		json_foreach (entry, variables_of_mount(in, m))
			if (str_ends(json_key(entry), "_basic_password"))
				inputs_problem(in, PROBLEM_UNRESOLVED, REASON_REF_NOT_PERMITTED,
					"%s \"%s\" of namespace \"%s\" gives every gateway the password %s, which "
					"tenantIsolation refuses; ask the operator's administrator to remove the entry, " PASSWORD_REMEDY,
					kind_info(m->kind)->kind, m->name, m->ns, json_key(entry));
}

static void check_document_passwords(struct inputs *in)
{
	vec_foreach (const struct toolkit_diagnostic *, d, &in->scan.diagnostics.list)
		if (str_eq(d->code, "PasswordInDocument")) {
			struct toolkit_diagnostic refusal = *d;

			refusal.message =
				"tenantIsolation refuses a password in a document; " PASSWORD_REMEDY;
			inputs_problem(in, PROBLEM_INVALID, REASON_INVALID_DEFINITION, "%s",
				diagnostics_text(in->arena, &refusal));
		}
}

/* ---- hosts and ports ---- */

/* Adds the names in a list such as "a.example.com., b.example.com", without their last dots. */
static void dns_names_add(struct arena *a, const char *text, struct vec *names)
{
	static const char separators[] = ", \t\n\v\f\r";

	for (text += strspn(text, separators); *text; text += strspn(text, separators)) {
		const size_t n = strcspn(text, separators);
		const bool has_last_dot = n > 1 && text[n - 1] == '.';

		vec_add(a, names, str_lower(a, arena_dupn(a, text, n - has_last_dot)));
		text += n;
	}
}

/* Checks the host names that ExternalDNS would point at the gateway's Service against
 * allowedHosts. */
static void check_dns_names(struct inputs *in)
{
	struct vec names = { 0 };

	json_foreach (annotation, in->api.service_annotations) {
		const char *key = json_key(annotation);

		if (json_is_str(annotation) && str_starts(key, "external-dns.") &&
			str_ends(key, "hostname"))
			dns_names_add(in->arena, json_str(annotation), &names);
	}
	const char *refusal = conf_hosts_refusal(in->arena, &in->conf, in->ns, &names);

	if (refusal)
		inputs_problem(in, PROBLEM_UNRESOLVED, REASON_REF_NOT_PERMITTED,
			"spec.service.annotations: %s", refusal);
}

/* Refuses an http-only document under httpsOnly, because its gateway would be ready but
 * unreachable. */
static void check_transports(struct inputs *in)
{
	for (size_t i = 0; in->scanned && i < in->n_documents; i++) {
		const struct json *list = json_get(in->documents[i].root, "x-wso2-transports");

		if (json_len(list) == 1 && str_eq(json_str(json_first(list)), "http"))
			inputs_problem(in, PROBLEM_INVALID, REASON_INVALID_DEFINITION,
				"ConfigMap \"%s\", x-wso2-transports: has only http, but httpsOnly of ConfigMap "
				"apim-config closes that port; add https",
				in->documents[i].name);
	}
}

/* ---- what Kubernetes would apply across namespaces ---- */

static bool affinity_selects_namespaces(const struct json *v)
{
	if (json_len(json_get(v, "namespaces")) > 0 || json_get(v, "namespaceSelector"))
		return true;
	if (!json_is_object(v) && !json_is_array(v))
		return false;
	json_foreach (member, v)
		if (affinity_selects_namespaces(member))
			return true;
	return false;
}

/* Refuses affinity to other namespaces, because the scheduler applies a pod's anti-affinity to
 * other pods too. */
static void check_affinity(struct inputs *in)
{
	if (affinity_selects_namespaces(in->api.affinity))
		finding_add(&in->findings, FINDING_INVALID_FIELD, "spec.placement.affinity",
			"tenantIsolation refuses namespaces and namespaceSelector, which could keep other teams' pods from being scheduled; remove them");
}

static bool list_allows(const struct vec *list, const char *key)
{
	vec_foreach (const char *, entry, list)
		if (str_ends(entry, "*") ? strncmp(key, entry, strlen(entry) - 1) == 0
					 : str_eq(key, entry))
			return true;
	return false;
}

/* Refuses Service annotations that are not allowed, because load balancers take addresses,
 * certificates and firewall rules from annotations. */
static void check_annotations(struct inputs *in)
{
	json_foreach (annotation, in->api.service_annotations)
		if (!list_allows(&in->conf.service_annotations, json_key(annotation)))
			inputs_problem(in, PROBLEM_UNRESOLVED, REASON_REF_NOT_PERMITTED,
				"spec.service.annotations: tenantIsolation refuses %.200s; ask the operator's administrator to add it to "
				"allowedServiceAnnotations in ConfigMap controller-config",
				json_key(annotation));
}

/* Refuses a class that is not allowed, because the class decides which network reaches the gateway.
 */
static void check_balancer_class(struct inputs *in)
{
	if (in->api.balancer_class &&
		!list_allows(&in->conf.balancer_classes, in->api.balancer_class))
		inputs_problem(in, PROBLEM_UNRESOLVED, REASON_REF_NOT_PERMITTED,
			"spec.service.loadBalancerClass: tenantIsolation refuses %.200s; ask the operator's administrator to add it to "
			"allowedLoadBalancerClasses in ConfigMap controller-config",
			in->api.balancer_class);
}

/* Protects the ranges that the administrator sets by annotation, because the field overrides them.
 */
static void check_balancer_ranges(struct inputs *in)
{
	static const char *const keys[] = {
		"service.beta.kubernetes.io/load-balancer-source-ranges",
		"service.beta.kubernetes.io/azure-allowed-ip-ranges"
	};

	for (size_t i = 0; i < ARRAY_LEN(keys) && in->api.balancer_ranges.n > 0; i++)
		if (json_get(in->conf.default_service_annotations, keys[i]) &&
			!list_allows(&in->conf.service_annotations, keys[i]))
			inputs_problem(in, PROBLEM_UNRESOLVED, REASON_REF_NOT_PERMITTED,
				"spec.service.loadBalancerSourceRanges: tenantIsolation refuses this field, because the operator's "
				"administrator sets the ranges with %s; use spec.sourceRanges to narrow them",
				keys[i]);
}

static void image_refuse_if_unlisted(struct inputs *in, const char *field)
{
	if (in->no_credentials)
		inputs_problem(in, PROBLEM_UNRESOLVED, REASON_REF_NOT_PERMITTED,
			"%s: tenantIsolation refuses %s; ask the operator's administrator to add its "
			"repository to imagesWithCredentials in ConfigMap controller-config, or remove spec.image",
			field, in->api.image);
}

static void check_image(struct inputs *in)
{
	if (!in->api.rollback_to)
		image_refuse_if_unlisted(in, "spec.image");
}

/* A rollback may return to a promoted image, whose repository is no longer permitted. */
static void check_rollback(struct inputs *in)
{
	image_refuse_if_unlisted(in, "spec.rollbackTo");
}

/* ---- checks for each field of the API ---- */

/* Each field with TENANTS_CHECKED has a row here. */
static const struct field_check {
	const char *field;
	void (*run)(struct inputs *in);
} checks[] = {
	{ "definition.configmapName", check_document_passwords },
	{ "definition.swaggerConfigmapNames", check_document_passwords },
	{ "definition.fromService", check_document_passwords },
	{ "environmentVariables", check_variables },
	{ "image", check_image },
	{ "rollbackTo", check_rollback },
	/* expose/claims.c checks hosts, because a refused host must not hold back the gateway. */
	{ "ingressHostname", NULL },
	{ "httpRoute.hostnames", NULL },
	{ "placement.affinity", check_affinity },
	{ "service.annotations", check_annotations },
	{ "service.loadBalancerClass", check_balancer_class },
	{ "service.loadBalancerSourceRanges", check_balancer_ranges },
	/* workload/acme.c and shared/hosts.c check these hosts, because allowedHosts also applies
	 * without isolation. */
	{ "service.acmeHosts", NULL },
	{ "hosts[].", NULL },
};

static const struct field_check *check_find(const struct spec_field *row)
{
	for (size_t i = 0; i < ARRAY_LEN(checks); i++)
		if (row->tenants == TENANTS_CHECKED && str_eq(checks[i].field, row->field.key))
			return &checks[i];
	return NULL;
}

/* A field that is set must be either allowed for tenants or listed in `checks`. Any other field is
 * refused. */
void isolation_check_fields(struct inputs *in, const struct spec_field *table)
{
	const struct json *spec = json_get(in->world->root, "spec");

	for (const struct spec_field *row = table; row->field.key; row++) {
		if (row->tenants == TENANTS_ALLOWED)
			continue;
		const char *path = spec_path_if_given(in->arena, spec, row);
		const struct field_check *check = check_find(row);

		if (path && !check)
			finding_add(&in->findings, FINDING_INVALID_FIELD, path,
				"tenantIsolation refuses this field; remove it");
		else if (path && check->run)
			check->run(in);
	}
}

void isolation_check(struct inputs *in)
{
	check_dns_names(in);
	if (!routes_allow_http(in))
		check_transports(in);
	if (!in->conf.tenant_isolation)
		return;
	check_mounted_passwords(in);
	isolation_check_fields(in, in->is_shared_gateway ? shared_gateway_fields : api_fields);
}
