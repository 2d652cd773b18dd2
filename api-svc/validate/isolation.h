/* Enforces the administrator's restrictions on an API (docs/security.md).
 *
 * tenantIsolation is also read by lib/conf (mounts, hosts) and expose.c (claims).
 */
#ifndef API_SVC_VALIDATE_ISOLATION_H
#define API_SVC_VALIDATE_ISOLATION_H

struct inputs;
struct spec_field;

/* Records each refusal as a finding or a problem. Call it after documents and mounts are read. */
void isolation_check(struct inputs *in);

/* Checks only the API's fields, by the table's rules for tenants (lib/api/field.h). */
void isolation_check_fields(struct inputs *in, const struct spec_field *table);

#endif
