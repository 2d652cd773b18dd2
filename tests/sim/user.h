/* Tasks in which a user changes the object t->ref, as kubectl would. */
#ifndef TESTS_SIM_USER_H
#define TESTS_SIM_USER_H

struct sim;
struct task;

void user_applies(struct sim *s, struct task *t); /* t->data is the manifest */
void user_deletes(struct sim *s, struct task *t);

#endif
