/* watcher: watches the cluster, and publishes a change event for each object to reconcile.
 *
 * publishes  ResourceChanged  cr.security.>
 * publishes  ResourceChanged  cr.ratelimiting.>
 * publishes  ResourceChanged  cr.targetendpoint.>
 * publishes  ResourceChanged  cr.api.>
 * publishes  ResourceChanged  cr.sharedgateway.>
 * publishes  ResourceChanged  job.>
 */
#include "watcher/watch.h"

int main(int argc, char **argv)
{
	return watcher_main(argc, argv);
}
