#include "portal/token/keys/chore.h"

#include "portal/core/txn.h"
#include "portal/token/keys/keyring.h"
#include "portal/token/revocation/marks.h"

void token_chore(struct txn *t)
{
	if (marks_all(t, MARK_REVOKED))
		keyring_keep(t);
}
