/* What the administrator's strict settings refuse in an API (docs/security.md).
 *
 * tenantIsolation is also read by lib/conf (mounts, hosts) and expose.c (claims).
 */
#ifndef API_SVC_VALIDATE_ISOLATION_H
#define API_SVC_VALIDATE_ISOLATION_H

struct inputs;
struct spec_field;

/* Each refusal is a finding or a problem. Call it after documents and mounts are read. */
void isolation_check(struct inputs *in);

/* The part of it that follows from the rows' rules for tenants (lib/api/field.h). */
void isolation_check_fields(struct inputs *in, const struct spec_field *table);

#endif
