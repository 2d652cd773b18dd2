/* The portal's process. One loop updates the cache from watches, dispatches requests, and publishes
 * events to the bus. */
#ifndef PORTAL_SERVER_SERVE_H
#define PORTAL_SERVER_SERVE_H

int portal_main(int argc, char **argv);

#endif
