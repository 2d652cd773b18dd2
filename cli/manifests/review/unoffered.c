#include "cli/manifests/review/unoffered.h"

#include "api-svc/portal/portal.h"
#include "cli/manifests/review/findings.h"
#include "cli/manifests/review/release.h"

void unoffered_review(struct review *r, const struct inputs *in)
{
	if (r->object.kind == KIND_API && portal_lists_unoffered(in) &&
		release_is_previous(r->cluster))
		review_add(r, TOOLKIT_WARNING, "ChangedByUpgrade",
			"names neither security nor portal, so after the upgrade, new subscriptions need approval unless it has an import; "
			"to offer it to all staff, add portal: {approval: false}");
}
