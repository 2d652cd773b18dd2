#include "cli/apictl/cli/cli.h"

#include <stdarg.h>

#include "lib/base/err.h"
#include "lib/json/json.h"

bool cli_misused(struct cli *cli, struct err *err, const char *fmt, ...)
{
	va_list ap;

	cli->is_misused = true;
	va_start(ap, fmt);
	(void)vsnprintf(err->msg, sizeof(err->msg), fmt, ap);
	va_end(ap);
	err->code = ERR_INVALID;
	return false;
}

void cli_record(struct cli *cli, struct ref ref, const char *action)
{
	if (cli->report)
		json_add(cli->changes,
			json_format(cli->arena, "{'kind':%s,'namespace':%s,'name':%s,'action':%s}",
				kind_info(ref.kind)->kind, ref.ns, ref.name, action));
}

void cli_print(struct cli *cli, const char *fmt, ...)
{
	va_list ap;

	if (cli->report)
		return;
	va_start(ap, fmt);
	(void)vfprintf(cli->out, fmt, ap);
	va_end(ap);
	(void)fputc('\n', cli->out);
	(void)fflush(cli->out);
}
