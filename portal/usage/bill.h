/* Turns the stored records of a month (month.h) into the rows and notes of its bill. */
#ifndef PORTAL_USAGE_BILL_H
#define PORTAL_USAGE_BILL_H

#include "lib/base/vec.h"

/* The values of the column `kind`. */
#define BILL_PORTAL "portal"
#define BILL_CONSUMER "consumer"

struct arena;
struct json;
struct str;

/* Returns a row (struct json *) for each owner, API and plan of the totals among the records
 * (const char *). A row has the CSV's columns except month, email and note. Only a consumer's row
 * has a `security`. */
struct vec bill_rows(struct arena *a, const struct vec *records);

/* Returns sentences about missing data, according to the marks among the records. The list is empty
 * if the month is complete. has_consumers tells whether the notes accompany rows of consumers. */
struct json *bill_notes(struct arena *a, const struct vec *records, bool has_consumers);

/* These functions append lines of CSV (RFC 4180). The head has the column names and the notes. */
void bill_csv_add_head(struct str *s, const char *month, const struct json *notes);
void bill_csv_add_row(struct str *s, const char *month, const struct json *row);

#endif
