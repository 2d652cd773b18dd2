/* The build stage of a gateway's image: compile, boot, prove.
 *
 *   build-gateway IN OUT
 *
 * IN/swagger and the scripts of IN/mgwconf/micro-gw.conf become OUT/documents.jsonl, which must
 * have the hash in DOCUMENTS_SHA256. That and the conf file become OUT/contract.json, which must
 * have the hash in CONTRACT_SHA256. Either variable may be unset. A gateway then starts with the
 * contract on a loopback port, and the toolkit checks its responses.
 *
 * PROOF_PIPE names a FIFO that gets one byte if all this succeeds. Its reader also notices a build
 * that was killed.
 */
#ifndef GATEWAY_LAUNCHER_BUILD_H
#define GATEWAY_LAUNCHER_BUILD_H

struct settings;

/* Exit status. */
int build(struct settings *s, const char *in, const char *out);

/* Loads the contract of the settings and checks the configuration, without starting anything. */
int build_check(struct settings *s);

/* Boots the contract of the settings and proves it. */
int build_prove(struct settings *s);

#endif
