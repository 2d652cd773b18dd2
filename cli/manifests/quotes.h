/* Finds the values of a manifest that change on their way to the cluster, because they have no
 * quotes. The operator cannot report these, since it never sees what the author has written. */
#ifndef CLI_MANIFESTS_QUOTES_H
#define CLI_MANIFESTS_QUOTES_H

#include "compiler/openapi/reader.h"

/* Refuses such numbers in `claims` and `deny`, and warns of such dates in `expires`. `lines` are
 * those of the object's file, and may be NULL. */
void quotes_check(struct reader *r, struct place object, const struct yaml_lines *lines);

#endif
