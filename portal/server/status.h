/* Reports publishers' changes to api-svc, which copies them into each API's status (ADR 182). */
#ifndef PORTAL_SERVER_STATUS_H
#define PORTAL_SERVER_STATUS_H

struct txn;

/* The background task that writes and deletes the ConfigMaps of portal_status_name. It responds
 * with 202 if it has to run again. */
void statuses_publish(struct txn *t);

#endif
