/* `apictl completion bash|zsh`: generates a completion script from the table of commands. */
#include "cli/apictl/cli/commands.h"
#include "cli/apictl/cli/help.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"

enum {
	MAX_LINE = 4096
};

/* Both shells get the same bash function. zsh runs it through bashcompinit. */
static const char head[] =
	"# Completion of apictl for bash and zsh. Made by `apictl completion`.\n"
	"_apictl() {\n"
	"	local word=${COMP_WORDS[COMP_CWORD]} before=${COMP_WORDS[COMP_CWORD-1]} words=''\n"
	"	COMPREPLY=()\n"
	"	case $before in\n"
	"	-e | --environment | login | logout | env)\n"
	"		words=$(apictl list envs --format '{{.Name}}' 2>/dev/null)\n"
	"		COMPREPLY=($(compgen -W \"$words\" -- \"$word\"))\n"
	"		return\n"
	"		;;\n"
	"	esac\n"
	"	case \"${COMP_WORDS[1]} ${COMP_WORDS[2]}\" in\n";
static const char tail[] = "	esac\n"
			   "	COMPREPLY=($(compgen -W \"$words\" -- \"$word\"))\n"
			   "}\n"
			   "complete -o default -F _apictl apictl\n";

static void add_flag(void *arg, const struct flag_row *row)
{
	str_addf(arg, " --%s", row->name);
}

/* Whether an earlier row has the same verb. */
static bool verb_is_repeated(size_t row)
{
	for (size_t i = 0; i < row; i++)
		if (str_eq(commands[i].verb, commands[row].verb))
			return true;
	return false;
}

static const char *verbs_join(struct arena *a)
{
	struct str s;

	str_init(&s, a, MAX_LINE);
	for (size_t i = 0; i < commands_n; i++)
		if (!verb_is_repeated(i))
			str_addf(&s, "%s%s", i ? " " : "", commands[i].verb);
	return s.ptr;
}

/* Prints the case that completes the word after a verb, such as `2list) words='envs apis apps'
 * ;;`. */
static void print_nouns(struct cli *cli, const char *verb)
{
	struct str nouns;

	str_init(&nouns, cli->arena, MAX_LINE);
	for (size_t i = 0; i < commands_n; i++)
		if (commands[i].noun && str_eq(commands[i].verb, verb))
			str_addf(&nouns, " %s", commands[i].noun);
	if (nouns.len > 0)
		(void)fprintf(cli->out, "	2%s) words='%s' ;;\n", verb, nouns.ptr + 1);
}

static void print_flags(struct cli *cli, const struct command *c)
{
	struct str flags;

	str_init(&flags, cli->arena, MAX_LINE);
	args_each(c->flags, add_flag, &flags);
	args_each(help_common_flags(c), add_flag, &flags);
	(void)fprintf(cli->out, "	'%s %s'*) words='%s' ;;\n", c->verb, c->noun ? c->noun : "",
		flags.ptr + 1);
}

/* Prints the script. Between `head` and `tail`, one case statement selects the command's flags. A
 * second one replaces them with verbs if the cursor is on word 1, or with nouns on word 2. */
bool completion_run(struct cli *cli, const struct args *args, struct err *err)
{
	const char *shell = args->names.at[0];

	if (!str_eq(shell, "bash") && !str_eq(shell, "zsh"))
		return cli_misused(cli, err, "\"%s\": expected bash or zsh", shell);
	if (str_eq(shell, "zsh"))
		(void)fputs("autoload -U +X compinit && compinit\n"
			    "autoload -U +X bashcompinit && bashcompinit\n",
			cli->out);
	(void)fputs(head, cli->out);
	for (size_t i = 0; i < commands_n; i++)
		print_flags(cli, &commands[i]);
	(void)fprintf(cli->out, "	esac\n	case $COMP_CWORD${COMP_WORDS[1]} in\n");
	for (size_t i = 0; i < commands_n; i++)
		if (!verb_is_repeated(i))
			print_nouns(cli, commands[i].verb);
	(void)fprintf(cli->out, "	1*) words='%s' ;;\n", verbs_join(cli->arena));
	(void)fputs(tail, cli->out);
	return true;
}
