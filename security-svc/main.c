/* security-svc: compiles Security objects and their Secrets into what gateways verify with.
 *
 * consumes   ResourceChanged  cr.security.>
 */
#include "lib/svc/service.h"
#include "security-svc/initial.h"
#include "security-svc/observe.h"
#include "security-svc/security.h"

static const struct service security_svc = {
	.name = "security-svc",
	.about = "compiles Security objects and their Secrets for gateways",
	.env = initial_security_env,
	.start = initial_security_create,
	.needs = security_needs,
	.reconcile = security_reconcile,
	.observe = security_observe,
};

int main(int argc, char **argv)
{
	return service_main(&security_svc, argc, argv);
}
