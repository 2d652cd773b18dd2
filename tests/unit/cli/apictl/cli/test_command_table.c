/* What the compiler cannot see in the table of commands. */
#include "cli/apictl/cli/commands.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "tests/support/unit.h"

static void count(void *arg, const struct flag_row *row)
{
	(void)row;
	(*(size_t *)arg)++;
}

static size_t words(const char *text)
{
	size_t n = *text != '\0';

	for (; *text; text++)
		n += *text == ' ';
	return n;
}

static void flags_of_each_command_exist(void **state)
{
	(void)state;
	for (size_t i = 0; i < commands_n; i++) {
		const struct command *c = &commands[i];
		size_t known = 0;
		size_t required = 0;

		args_each(c->flags, count, &known);
		assert_int_equal(known, words(c->flags));
		args_each(c->required ? c->required : "", count, &required);
		assert_int_equal(required, words(c->required ? c->required : ""));
		assert_non_null(c->run);
		assert_non_null(c->more);
	}
}

static void no_command_stands_there_twice(void **state)
{
	(void)state;
	for (size_t i = 0; i < commands_n; i++)
		for (size_t j = 0; j < i; j++)
			assert_false(
				str_eq(commands[i].verb, commands[j].verb) &&
				(!commands[j].noun || str_eq(commands[i].noun, commands[j].noun)));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(flags_of_each_command_exist),
		cmocka_unit_test(no_command_stands_there_twice),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
