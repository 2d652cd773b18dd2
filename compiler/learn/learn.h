/* Reads validation errors from a gateway's access log, and proposes an OpenAPI overlay that would
 * make that traffic valid (ADR 102).
 *
 * Clients of the API control much of the log's text, so that text is written only into comments,
 * and is escaped there.
 */
#ifndef COMPILER_LEARN_LEARN_H
#define COMPILER_LEARN_LEARN_H

#include "compiler/openapi/model.h"

struct learner;

struct learner *learner_new(struct model *m); /* in the model's arena */

/* Reads one log line, without keeping a pointer into it. Returns false if the line is not about
 * this document. */
bool learner_read(struct learner *l, const struct json *line);

/* Returns the overlay as YAML. `extends` may be NULL. */
const char *learner_overlay(struct learner *l, const char *extends);

#endif
