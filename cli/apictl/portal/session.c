#include "cli/apictl/portal/session.h"

#include "cli/apictl/cli/args.h"
#include "cli/apictl/cli/cli.h"
#include "cli/apictl/portal/login.h"

bool session_open(struct cli *cli, const struct args *args, struct portal *ret, struct err *err)
{
	if (!portal_connect(cli, args, args->environment, ret, err))
		return false;
	if (config_credentials(cli->arena, ret->env.name, &ret->who, err) &&
		(ret->who.client_id || login_ask(ret, err)) && portal_authorize(ret, err))
		return true;
	portal_close(ret);
	return false;
}

bool session_run(struct cli *cli, const struct args *args, session_fn *fn, struct err *err)
{
	struct portal p;
	bool ok;

	if (!session_open(cli, args, &p, err))
		return false;
	ok = fn(&p, args, err);
	portal_close(&p);
	return ok;
}
