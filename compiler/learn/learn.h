/* Proposes an overlay that admits the violations in an access log (ADR 102).
 *
 * Callers choose much of a log's text. It reaches only comments, and cannot end one.
 */
#ifndef COMPILER_LEARN_LEARN_H
#define COMPILER_LEARN_LEARN_H

#include "compiler/openapi/model.h"

struct learner;

struct learner *learner_new(struct model *m); /* in the model's arena */

/* False: the line is not about this document. Keeps no pointer into the line. */
bool learner_read(struct learner *l, const struct json *line);

/* The overlay as YAML. extends may be NULL. */
const char *learner_overlay(struct learner *l, const char *extends);

#endif
