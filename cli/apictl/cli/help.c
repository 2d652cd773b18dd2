#include "cli/apictl/cli/help.h"

#include "cli/apictl/cli/commands.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"

const char *help_common_flags(const struct command *c)
{
	if (c->local)
		return "help";
	if (!c->cluster && !c->kubectl && !c->run_all)
		return "insecure verbose help";
	return c->run_portal ? FLAGS_EVERYWHERE : "kubeconfig context help";
}

static void print_flag(void *arg, const struct flag_row *row)
{
	FILE *out = arg;
	char left[64];
	char letter[8] = "    ";

	if (row->letter)
		(void)snprintf(letter, sizeof(letter), "-%c, ", row->letter);
	(void)snprintf(left, sizeof(left), "%s--%s%s%s", letter, row->name, row->value ? "=" : "",
		row->value ? row->value : "");
	(void)fprintf(out, "  %-31s %s\n", left, row->help);
}

void help_print(const struct command *c, FILE *out)
{
	(void)fprintf(out, "%s\n\nusage: apictl %s%s%s%s%s [flags]\n\n%s%s", c->about, c->verb,
		c->noun ? " " : "", c->noun ? c->noun : "", *c->arguments ? " " : "", c->arguments,
		c->more, *c->more ? "\n\n" : "");
	args_each(c->flags, print_flag, out);
	args_each(help_common_flags(c), print_flag, out);
}

/* The headings of --help. Each is printed before the command that its row names. */
static const struct {
	command_fn *first;
	const char *heading;
} groups[] = {
	{ add_run, "APIs on a cluster" },
	{ grant_run, "Events and the message bus" },
	{ files_check_run, "Documents and manifests" },
	{ env_add_run, "Addresses of portals, and sign-in" },
	{ init_run, "APIs in a portal" },
	{ list_apps_run, "Applications in a portal" },
	{ set_run, "apictl itself" },
};

void help_print_all(FILE *out)
{
	(void)fprintf(out, "apictl manages APIs on Kubernetes and in portals.\n");
	for (size_t i = 0; i < commands_n; i++) {
		const struct command *c = &commands[i];

		for (size_t g = 0; g < ARRAY_LEN(groups); g++)
			if (groups[g].first == c->run)
				(void)fprintf(out, "\n%s:\n", groups[g].heading);
		(void)fprintf(out, "  %-13s %-5s %s\n", c->verb, c->noun ? c->noun : "", c->about);
	}
	(void)fprintf(out, "\n`apictl help COMMAND` describes one of them.\n");
}

/* ---- the manual page ---- */

/* Prints text escaped for roff, so that hyphens can be copied and no line is read as a request. */
static void print_roff(FILE *out, const char *text)
{
	for (const char *p = text; *p; p++) {
		if ((p == text || p[-1] == '\n') && (*p == '.' || *p == '\''))
			(void)fputs("\\&", out);
		if (*p == '-')
			(void)fputs("\\-", out);
		else if (*p == '\\')
			(void)fputs("\\e", out);
		else
			(void)fputc(*p, out);
	}
}

static void print_roff_flag(void *arg, const struct flag_row *row)
{
	FILE *out = arg;

	(void)fputs(".TP\n.B ", out);
	if (row->letter)
		(void)fprintf(out, "\\-%c, ", row->letter);
	print_roff(out, "--");
	print_roff(out, row->name);
	if (row->value)
		(void)fprintf(out, "=%s", row->value);
	(void)fputc('\n', out);
	print_roff(out, row->help);
	(void)fputc('\n', out);
}

static void print_roff_command(FILE *out, const struct command *c)
{
	(void)fputs(".SS ", out);
	print_roff(out, c->verb);
	(void)fprintf(out, "%s%s ", c->noun ? " " : "", c->noun ? c->noun : "");
	print_roff(out, c->arguments);
	(void)fputc('\n', out);
	print_roff(out, c->about);
	(void)fputs(".\n", out);
	if (*c->more) {
		(void)fputs(".PP\n.nf\n", out);
		print_roff(out, c->more);
		(void)fputs("\n.fi\n", out);
	}
	args_each(c->flags, print_roff_flag, out);
}

bool manual_run(struct cli *cli, const struct args *args, struct err *err)
{
	(void)args;
	(void)err;
	(void)fputs(".TH APICTL 1\n.SH NAME\napictl \\- manage APIs on Kubernetes and in portals\n"
		    ".SH SYNOPSIS\n.B apictl\nCOMMAND [flags]\n.SH COMMANDS\n",
		cli->out);
	for (size_t i = 0; i < commands_n; i++)
		print_roff_command(cli->out, &commands[i]);
	(void)fputs(".SH FLAGS OF ALL COMMANDS\n", cli->out);
	args_each(FLAGS_EVERYWHERE, print_roff_flag, cli->out);
	(void)fputs(
		".SH EXIT STATUS\n0: done. 1: it failed, or a server refused. 2: the command line is wrong.\n"
		".SH FILES\n.TP\n.B ~/.wso2apictl/main_config.yaml\nsettings and environments\n.TP\n"
		".B ~/.wso2apictl/keys.json\ncredentials; only you can read them\n.TP\n"
		".B ~/.wso2apictl/certs/\ncertificates to trust beside the system's\n",
		cli->out);
	return true;
}
