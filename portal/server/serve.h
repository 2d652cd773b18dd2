/* The process: watches → portal, requests → desk, events → bus, in one loop. */
#ifndef PORTAL_SERVER_SERVE_H
#define PORTAL_SERVER_SERVE_H

int portal_main(int argc, char **argv);

#endif
