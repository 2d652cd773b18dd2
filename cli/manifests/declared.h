/* Builds the compiler's inputs from an API's objects without reading Secrets, to which users of
 * `check` and `explain` often have no access. The result has no credentials or keys, and is never
 * used to run a gateway. */
#ifndef CLI_MANIFESTS_DECLARED_H
#define CLI_MANIFESTS_DECLARED_H

#include "cli/manifests/cluster.h"
#include "compiler/toolkit.h"

struct security_entry;

/* Returns the first error in the API's documents or policies, or NULL if they exist and are
 * valid. */
const char *declared_error(const struct inputs *in);

/* Builds the compiler's inputs. Rules keep their `match`. `scripts` is NULL if a ConfigMap with
 * hooks is missing. */
struct toolkit_inputs declared_inputs(const struct cluster *c, const struct inputs *in);

/* Works like declared_inputs for an API of the cluster. The result has no documents if one is
 * missing or unreadable. */
struct toolkit_inputs declared_read(const struct cluster *c, struct ref api);

/* Adds a placeholder for each object that is missing, so that the inputs compile. Adds its
 * description to the list `missing`. */
void declared_complete(const struct inputs *in, struct toolkit_inputs *to, struct json *missing);

/* Returns why api-svc would refuse the API's documents, settings or image, or NULL.
 * *ret_warnings is the result of history_warnings. */
const char *declared_refusal(const struct cluster *c, struct ref api, const char **ret_warnings);

/* Returns the Security that an API of this namespace means by a name, or NULL if it is missing. */
const struct json *declared_security(const struct cluster *c, const char *ns, const char *name);

/* Returns whether this is the operator's default Security, to which security-svc adds the portal.
 */
bool declared_is_default(const struct cluster *c, const struct json *security);

/* Returns whether the issuer or key manager of a Security's entry is the portal. */
bool declared_names_portal(const struct inputs *in, const struct security_entry *e);

/* Returns the names of the inputs' Securities that accept the portal's tokens, if it is installed.
 */
struct json *declared_portal_securities(
	const struct cluster *c, const struct inputs *in, const struct toolkit_inputs *declared);

#endif
