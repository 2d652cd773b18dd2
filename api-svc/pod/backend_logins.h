/* Handles spec.backendSecrets. Each of those Secrets holds a "login": a password, header or client
 * certificate that the gateway sends to a backend.
 *
 * A Secret names the API that may use it and the backend URLs that may receive it. api-svc checks
 * the API's name. The gateway checks the URLs (gateway/core/contract/login.h), because only the
 * gateway knows their final values. The pod template refers to the Secrets and never contains their
 * values.
 */
#ifndef API_SVC_POD_BACKEND_LOGINS_H
#define API_SVC_POD_BACKEND_LOGINS_H

struct contract;
struct inputs;
struct needs;
struct pod;

void logins_read(struct inputs *in);
void logins_need(const struct inputs *in, struct needs *n);
void logins_fill(const struct inputs *in, struct pod *pod);

/* Adds a finding for each Secret that no backend gets, each backend that goes without the Secret of
 * the others in its list, and each login that is replaced or incomplete. The URLs of the contract
 * must be final. */
void logins_note_unused(struct inputs *in, const struct contract *contract);

/* Returns false, and adds a problem, if a Secret or a variable sets Authorization for a backend
 * that needs the client's token there. `final` is `compiled` with the API's variables applied. */
bool logins_check_forward_token(
	struct inputs *in, const struct contract *compiled, const struct contract *final);

#endif
