#include "cli/manifests/review/changes.h"

#include "cli/manifests/review/findings.h"
#include "cli/manifests/review/proxying.h"

void changes_of_installation(struct review *r UNUSED)
{
}

void changes_of_security(struct review *r UNUSED, const struct security *s UNUSED)
{
}

void changes_of_api(struct review *r, const struct inputs *in, const struct contract *contract)
{
	if (contract)
		proxying_review(r, in, contract);
}
