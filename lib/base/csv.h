/* Writes CSV (RFC 4180) that is safe to open in a spreadsheet. */
#ifndef LIB_BASE_CSV_H
#define LIB_BASE_CSV_H

struct str;

/* Appends a quoted cell and prevents formula injection. Spreadsheets run a cell that begins like a
 * formula, and some begin a cell after a semicolon. */
void csv_add_cell(struct str *s, const char *text);

#endif
