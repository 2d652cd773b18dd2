#include "cli/manifests/review/changes.h"

#include "cli/manifests/review/access.h"
#include "cli/manifests/review/callers.h"
#include "cli/manifests/review/defaults.h"
#include "cli/manifests/review/findings.h"
#include "cli/manifests/review/portal.h"
#include "cli/manifests/review/proxying.h"

void changes_of_installation(struct review *r)
{
	defaults_review_sample_certificate(r);
	portal_review_default_role(r);
}

void changes_of_security(struct review *r, const struct security *s)
{
	callers_review_security(r, s);
}

void changes_of_api(struct review *r, const struct inputs *in, const struct contract *contract)
{
	callers_review_api(r, in, contract);
	portal_review_scopes(r, in);
	if (!contract)
		return;
	defaults_review_backends(r, contract);
	proxying_review(r, in, contract);
	access_review(r, in, contract);
}
