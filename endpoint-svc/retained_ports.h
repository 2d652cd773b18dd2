/* Ports that a TargetEndpoint no longer declares, but running gateways still call. Such a port
 * stays in the Service until every API that names the TargetEndpoint runs with its present version
 * (ADR 57). The live Service is the only record.
 *
 * A port of the Service never changes its name: a renamed port has no endpoints for a moment.
 */
#ifndef ENDPOINT_SVC_RETAINED_PORTS_H
#define ENDPOINT_SVC_RETAINED_PORTS_H

#include "lib/plan/check.h"

struct json;
struct needs;
struct target_endpoint;
struct target_port;
struct world;

/* Lists all APIs. Call it only while a port or workload is retained. */
void retained_need_callers(const struct world *w, struct needs *n);

/* Reads the live Service, and the callers if it has ports that te does not declare. */
void retained_need(const struct world *w, const struct target_endpoint *te, struct needs *n);

/* A gateway may still call the TargetEndpoint's previous version. False if no callers were listed.
 */
bool retained_is_called(const struct world *w);

/* The ports to retain, in the format of a Service's ports. */
struct json *retained_ports(const struct world *w, const struct target_endpoint *te);

/* The port's name in the live Service, else its own name, or `<name>-<port>` if a retained port has
 * that. */
const char *retained_port_name(
	const struct world *w, const struct json *kept, const struct target_port *port);

/* Progressing with reason StillCalled while retained_is_called. */
struct check retained_check(const struct world *w);

#endif
