/* The record of the SharedGateways that an API has joined (ADR 152).
 *
 * An "offer" is the Secret in which a member passes its revisions to a SharedGateway. The API
 * writes an offer, and the gateway reads it, only after the record lists that gateway. Any other
 * offer is "forgotten", and is deleted.
 *
 * The record consists of annotations on the Secret with the API's deny lists. Unlike the status,
 * that Secret survives a restore, and both sides read it anyway. */
#ifndef API_SVC_INPUTS_MEMBERSHIP_H
#define API_SVC_INPUTS_MEMBERSHIP_H

struct inputs;
struct json;
struct needs;
struct plan;

/* A copy of the record, by which the watcher and a SharedGateway find the APIs to look at. */
#define STATUS_SHARED_GATEWAYS "sharedGateways"

/* Returns whether an API has a record, and whether that lists the gateway. */
bool membership_exists(const struct inputs *in, const char *api);
bool membership_lists(const struct inputs *in, const char *api, const char *gateway);

/* Fills in->gateways.shared. Call it after in->gateways.routed is known. */
void membership_read(struct inputs *in);
void membership_need(const struct inputs *in, struct needs *n);

/* Returns whether the API must wait for the deletion of a forgotten offer, which joining the wanted
 * gateway would make valid. */
bool membership_is_blocked(const struct inputs *in);

/* Returns the annotations of the next record, or NULL if there is nothing to record. */
struct json *membership_annotations(const struct inputs *in);

/* Deletes forgotten offers, and copies the next record to the status. */
void membership_finish(struct plan *p, const struct inputs *in, bool rolled_out);

#endif
