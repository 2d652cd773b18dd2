#include "api-svc/pod/client_cas.h"

#include "api-svc/inputs/inputs.h"
#include "api-svc/names.h"
#include "api-svc/pod/pod.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"
#include "lib/x509/chain.h"

static bool mutual_tls_is_mandatory(const struct inputs *in)
{
	for (size_t i = 0; in->scanned && i < in->n_documents; i++)
		if (str_eq_nocase(
			    json_get_str(in->documents[i].root, "x-wso2-mutual-ssl"), "mandatory"))
			return true;
	return false;
}

static const struct json *ca_secret(const struct inputs *in)
{
	return world_get(in->world, KIND_SECRET, in->ns, CLIENT_TRUST_SECRET);
}

static const char *problem_message(const struct inputs *in, const char *mode, const char *effect)
{
	if (in->damaged_authority)
		return arena_printf(in->arena,
			"Secret \"" CLIENT_TRUST_SECRET
			"\" has a damaged certificate in entry %.100s, so new pods do not start; correct or remove that entry",
			in->damaged_authority);
	return arena_printf(in->arena,
		"x-wso2-mutual-ssl is %s, but Secret \"" CLIENT_TRUST_SECRET
		"\" %s, so %s; create it: "
		"kubectl create secret generic " CLIENT_TRUST_SECRET " -n %s --from-file=ca.crt",
		mode,
		ca_secret(in) ? "has no entry *.crt or *.pem with a PEM certificate" : "is missing",
		effect, in->ns);
}

/* Reads one entry of the Secret, and returns false if its certificate is damaged. One damaged
 * certificate makes the whole Secret unusable, because the gateway concatenates all entries into
 * one file. */
static bool entry_read(struct inputs *in, const char *key)
{
	const char *text = data_entry(in->arena, ca_secret(in), key, NULL);
	struct err ignored;

	if ((str_ends(key, ".crt") || str_ends(key, ".pem")) && text &&
		strstr(text, "-----BEGIN CERTIFICATE-----")) {
		vec_add(in->arena, &in->client_authorities, arena_dup(in->arena, text));
		return chain_pem(in->arena, text, strlen(text), &ignored) != NULL;
	}
	if (!str_ends(key, ".key"))
		finding_add(&in->findings, FINDING_UNUSED, "Secret \"" CLIENT_TRUST_SECRET "\"",
			"entry %.100s is ignored; convert it to PEM and name it *.crt or *.pem",
			key);
	return true;
}

void client_cas_read(struct inputs *in)
{
	if (!in->scan.asks_for_client_certificates)
		return;
	json_foreach (file, json_get(ca_secret(in), "data"))
		if (!entry_read(in, json_key(file)))
			in->damaged_authority = json_key(file);
	if (in->damaged_authority)
		in->client_authorities.n = 0;
	if (in->client_authorities.n == 0 && !mutual_tls_is_mandatory(in))
		finding_add(&in->findings, FINDING_UNUSED, "spec.definition", "%s",
			problem_message(in, "optional", "no client certificate is trusted"));
}

void client_cas_need(const struct inputs *in, struct needs *n)
{
	if (in->scan.asks_for_client_certificates)
		need_input(n, KIND_SECRET, in->ns, CLIENT_TRUST_SECRET);
}

/* Mounts the Secret as optional. Without it the gateway runs, and trusts no client. */
void client_cas_mount(const struct inputs *in, struct pod *pod)
{
	if (in->scan.asks_for_client_certificates)
		pod_mount_secret(pod, "clients", CLIENT_TRUST_SECRET, true);
}

struct check client_cas_check(const struct inputs *in)
{
	if (mutual_tls_is_mandatory(in) && in->client_authorities.n == 0)
		return check_failed(in->arena, COND_CERTIFICATES_VALID,
			ca_secret(in) ? REASON_INVALID_SECRET : REASON_SECRET_NOT_FOUND,
			ca_secret(in) ? PATIENCE_NONE : PATIENCE_LATE, "%s",
			problem_message(in, "mandatory", "every call gets 401"));
	return CHECK_NONE;
}
