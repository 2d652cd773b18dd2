#include "cli/manifests/review/changes.h"

#include "cli/manifests/review/findings.h"

void changes_of_installation(struct review *r UNUSED)
{
}

void changes_of_security(struct review *r UNUSED, const struct security *s UNUSED)
{
}

void changes_of_api(struct review *r UNUSED, const struct inputs *in UNUSED,
	const struct contract *contract UNUSED)
{
}
