/* Extends served.h to several APIs and SharedGateways in namespace "shop". Each Deployment gets one
 * pod, which reports the newest revision and the credentials that it mounts. */
#ifndef TESTS_SUPPORT_SHARING_H
#define TESTS_SUPPORT_SHARING_H

#include "tests/support/served.h"

/* Compiled policies of Securities, and a spec that makes an API invalid. */
#define SHARING_JWT(denied)                                                                                           \
	"{'type':'jwt','entries':[{'issuer':'i','jwksURL':'https://keys'}],'deny':[{'claim':'sub','values':['" denied \
	"']}]}"
#define SHARING_KEYS(password)                                                                     \
	"{'type':'apikey','entries':[{'key':'00','username':'u','password':'" password "'}]}"
#define SHARING_TYPO "{'operations':[{'match':'typo','open':true}]}"

/* Returns a namespace with the SharedGateway "team" and the unreconciled API "store". */
struct served *sharing_new(struct arena *a);

/* The same, with "store" as a ready member. */
struct served *sharing_with_member(struct arena *a);

/* Adds a member of "team" that has the document "doc". */
void sharing_add_member(struct served *s, const char *name, const char *base_path);

/* Stops or resumes the rollouts of all Deployments. */
void sharing_hold_rollouts(bool are_held);

/* Keeps api-svc from reaching any pod, as a NetworkPolicy can. */
void sharing_block_reports(bool are_blocked);

/* Adds a pod of "team" that has another template, and always sends this report. */
void sharing_add_pod(struct served *s, const char *name, bool is_ready, const char *report);

/* Makes an existing pod always send this report. */
void sharing_set_report(struct served *s, const char *pod, const char *report);

/* Writes a Security's compiled policy, as security-svc does. */
void sharing_put_security(struct served *s, const char *name, const char *policy);

/* Returns the bytes that the reconcile has allocated. */
size_t sharing_reconcile(struct served *s, enum kind kind, const char *name);

/* Lets a second pass, reconciles all objects, and plays builder-svc and Kubernetes' controllers. */
void sharing_step(struct served *s);

/* Takes enough steps for any edit. The second function fails if, after any reconcile, Service
 * "store" selects no pod that has the API. */
void sharing_settle(struct served *s);
void sharing_settle_under_calls(struct served *s);

/* Returns a file in the packs of a SharedGateway, or NULL. As in a pod, a shared file stands in for
 * a member's. */
const char *sharing_file(struct served *s, const char *gateway, const char *file);

/* Fails unless that file exists and contains the text. */
void sharing_assert_file(struct served *s, const char *gateway, const char *file, const char *text);

/* Works like served_says, for any object. */
void sharing_says(
	struct served *s, enum kind kind, const char *name, const char *type, const char *text);

/* Returns so many hexadecimal digits, which gzip only halves. */
const char *sharing_noise(struct served *s, const char *seed, size_t n);

/* Protects "store" with the Securities "login" and "keys". */
void sharing_protect(struct served *s);

void sharing_put_policy(struct served *s, const char *spec);

#endif
