#include "compiler/guard/certificate.h"

#include "compiler/guard/rules.h"
#include "compiler/setting/security.h"
#include "lib/base/str.h"

static bool scheme_is_certificate(const struct model_name *n)
{
	return str_eq(n->scheme, "mutualTLS");
}

/* Returns whether the entry has the scheme with at least its scopes. */
static bool entry_has_scheme(
	const struct model_security *list, size_t entry, const struct model_name *scheme)
{
	vec_foreach (const struct model_name *, n, &list->names) {
		bool is_enough = n->entry == entry && str_eq(n->name, scheme->name);

		vec_foreach (const char *, scope, &scheme->scopes)
			is_enough = is_enough && vec_has_str(&n->scopes, scope);
		if (is_enough)
			return true;
	}
	return false;
}

static bool entry_has_credentials(const struct model_security *list, size_t entry)
{
	vec_foreach (const struct model_name *, n, &list->names)
		if (n->entry == entry && !scheme_is_certificate(n))
			return true;
	return false;
}

/* Returns whether an entry without a certificate admits the callers that `entry` would admit if its
 * certificate were skipped. A certificate alone gives way to any such entry. */
static bool entry_has_substitute(const struct model_security *list, size_t entry)
{
	const bool is_combined = entry_has_credentials(list, entry);
	bool is_substitute = true;

	vec_foreach (const struct model_name *, n, &list->names) {
		const struct model_name *next =
			n_i + 1 < list->names.n ? list->names.at[n_i + 1] : NULL;

		is_substitute &= !scheme_is_certificate(n) &&
				 (!is_combined || entry_has_scheme(list, entry, n));
		if (next && next->entry == n->entry)
			continue;
		if (is_substitute)
			return true;
		is_substitute = true;
	}
	return list->has_empty_entry;
}

static void skipped_certificates_refuse(struct model *m, const struct model_operation *op)
{
	const struct model_security *list = op->security;

	/* A rule that opens the operation or lists its Securities replaces the document's schemes.
	 */
	if (op->is_hidden || op->route || guard_find_rule(op, "security", NULL) ||
		!security_is_required(m, op))
		return;
	vec_foreach (const struct model_name *, n, &list->names) {
		if (!scheme_is_certificate(n) || entry_has_substitute(list, n->entry))
			continue;
		reader_refuse_edit(&m->reader, "GuardDropped", n->place,
			"the gateway refuses the calls that need it",
			"requires a client certificate, but nothing verifies it; add x-wso2-mutual-ssl: mandatory to the document, "
			"or make an exception with a rule that sets security, if a proxy verifies the certificate");
		operation_refuse(m, op);
	}
}

static void verified_certificates_remove(struct arena *a, struct model_security *list)
{
	struct vec kept = { 0 };

	vec_foreach (struct model_name *, n, &list->names)
		if (!scheme_is_certificate(n) || !entry_has_credentials(list, n->entry))
			vec_add(a, &kept, n);
	list->names = kept;
}

static bool list_has_certificate(const struct model_security *list)
{
	for (size_t i = 0; list && list->names.n <= CONTRACT_MAX_REQUIREMENTS && i < list->names.n;
		i++)
		if (scheme_is_certificate(list->names.at[i]))
			return true;
	return false;
}

void certificates_check(struct model *m)
{
	vec_foreach (const struct model_path *, p, &m->paths)
		vec_foreach (const struct model_operation *, op, &p->operations) {
			if (!list_has_certificate(op->security))
				continue;
			if (m->contract.transport.client_cert == CLIENT_CERT_MANDATORY)
				verified_certificates_remove(m->reader.a, op->security);
			else
				skipped_certificates_refuse(m, op);
		}
}
