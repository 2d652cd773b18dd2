/* Files in requests and responses.
 */
#ifndef PORTAL_REST_UPLOAD_H
#define PORTAL_REST_UPLOAD_H

#include <stddef.h>

struct txn;
struct web_file;

/* Returns the part "file" of the form. Sets an error response and returns NULL if it is missing. */
const struct web_file *upload_file(struct txn *t);

/* Reads a boolean query parameter. Any value other than a case-insensitive "true" is false. */
bool upload_option(const struct txn *t, const char *name, bool otherwise);

/* Responds with a zip archive as a download. The name must be ASCII. */
void upload_reply(struct txn *t, const char *name, const char *bytes, size_t n);

#endif
