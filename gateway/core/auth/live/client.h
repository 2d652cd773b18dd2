/* Judges a credential of the portal by the state of its client, as the live list has it:
 *
 *   <epoch> <next key> [+<hash>]... [-<hash>]...
 *
 * An access token has the jti "<client id>[-<epoch>].<secret>.<random>". It is revoked if its epoch
 * is below the client's.
 *
 * An API key has the jti "<client id>-[<number>]k.<random>". It is revoked if its number is below
 * <next key>, unless "+" lists the live_id_hash of its jti up to the dot.
 *
 * "-" revokes one jti, or all that continue a prefix with a dot. A missing epoch or number is 0.
 * Both only rise, so a credential that is newer than the list is valid, whatever the clocks show.
 */
#ifndef GATEWAY_CORE_AUTH_LIVE_CLIENT_H
#define GATEWAY_CORE_AUTH_LIVE_CLIENT_H

#include "lib/base/span.h"

/* Returns the client id with which a jti begins, or an empty span if it has another form. */
struct span live_client_id(const char *jti);

/* A malformed state or jti counts as revoked. */
bool live_client_revokes(struct span state, const char *jti);

#endif
