/* Maps the security schemes of an OpenAPI document to Security objects, and compiles the
 * requirements in its `security` lists. */
#ifndef COMPILER_COMPILE_REQUIREMENT_H
#define COMPILER_COMPILE_REQUIREMENT_H

#include "compiler/setting/security.h"

/* Returns whether the scheme falls back to the default Security if no Security has its name. */
bool scheme_may_use_default(const struct model_name *n);

/* Returns the Security that a name in `security` refers to, or NULL if there is none. */
const struct toolkit_security *security_of_name(
	struct arena *a, const struct toolkit_inputs *in, const struct model_name *n);

/* Sets `security` of each name, or reports why there is none. */
void requirements_resolve(
	struct reader *r, const struct toolkit_inputs *in, struct model_security *s);

/* Reports only the warnings of requirements_resolve that need no Security to exist. */
void requirements_check(struct reader *r, struct model_security *s);

/* Writes the operation's requirements into `to`. to->issuers and to->schemes must already be set,
 * and hold indexes into the arrays `issuers` and `schemes`. */
void requirements_put(struct arena *a, const struct contract_issuer *issuers,
	const struct contract_scheme *schemes, const struct model_operation *op,
	struct contract_operation *to);

#endif
