#include "portal/token/task.h"

#include "portal/core/txn.h"
#include "portal/keys/keyring.h"
#include "portal/keys/marks.h"

void token_maintain_keys(struct txn *t)
{
	if (marks_shared(t, MARK_REVOKED))
		keyring_maintain(t);
}
