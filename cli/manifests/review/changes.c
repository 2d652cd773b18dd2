#include "cli/manifests/review/changes.h"

#include "cli/manifests/review/configuration.h"
#include "cli/manifests/review/ended_credentials.h"
#include "cli/manifests/review/findings.h"
#include "cli/manifests/review/guards.h"
#include "cli/manifests/review/tokens.h"
#include "cli/manifests/review/traffic/calls.h"
#include "cli/manifests/review/traffic/limits.h"
#include "cli/manifests/review/trusted_headers.h"

void changes_of_installation(struct review *r)
{
	configuration_review(r);
}

void changes_of_security(struct review *r, const struct security *s)
{
	tokens_review_security(r, s);
	ended_credentials_review_security(r, s);
}

void changes_of_api(struct review *r, const struct inputs *in, const struct contract *contract)
{
	trusted_headers_review(r, in, contract);
	ended_credentials_review_api(r, in);
	if (!contract)
		return;
	calls_review(r, contract);
	guards_review(r, in);
	limits_review(r, in, contract);
}
