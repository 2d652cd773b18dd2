/* portal-svc: where people find APIs, subscribe to them and get keys and tokens.
 *
 * consumes   CloudEvent       evt.usage.>
 * consumes   UsageTotal       totals.>
 * consumes   UsageTotal       bills.>
 * publishes  CloudEvent       evt.portal.>
 * publishes  UsageTotal       totals.>
 * publishes  UsageTotal       bills.>
 */
#include "portal/server/serve.h"

int main(int argc, char **argv)
{
	return portal_main(argc, argv);
}
