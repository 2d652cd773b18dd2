/* Tells an edit from a revision that was accepted before, perhaps by an earlier release. Errors
 * that such a release did not know refuse only edits (ADR 48).
 *
 * An edit changes the API's documents, hooks, routes, rules or settings. Changes of its Securities,
 * Secrets, limits, policies and replicas are no edits, and neither is a rollback or a restore.
 */
#ifndef API_SVC_ROLLOUT_ACCEPTED_REVISION_H
#define API_SVC_ROLLOUT_ACCEPTED_REVISION_H

struct inputs;

/* The inputs must be valid. */
bool revision_is_accepted(const struct inputs *in);

#endif
