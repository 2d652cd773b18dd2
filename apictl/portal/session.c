#include "apictl/portal/session.h"

#include "apictl/cli/args.h"
#include "apictl/cli/cli.h"
#include "apictl/portal/login.h"

bool session_run(struct cli *cli, const struct args *args, session_fn *fn, struct err *err)
{
	struct portal p;
	bool ok;

	if (!portal_connect(cli, args, args->environment, &p, err))
		return false;
	ok = config_credentials(cli->arena, p.env.name, &p.who, err) &&
	     (p.who.client_id || login_ask(&p, err)) && portal_authorize(&p, err) &&
	     fn(&p, args, err);
	portal_close(&p);
	return ok;
}
