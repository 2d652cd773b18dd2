#include "lib/base/csv.h"

#include <string.h>

#include "lib/base/str.h"

void csv_add_cell(struct str *s, const char *text)
{
	bool is_start = true;

	str_addc(s, '"');
	for (const char *c = text; *c; c++) {
		if (is_start && strchr("=+-@", *c))
			str_addc(s, '\'');
		if (*c == '"')
			str_addc(s, '"');
		str_addc(s, *c);
		/* A cell may start after a separator. Leading spaces and quotes are skipped. */
		if (strchr(";\t\r\n", *c))
			is_start = true;
		else if (*c != ' ' && *c != '"')
			is_start = false;
	}
	str_addc(s, '"');
}
