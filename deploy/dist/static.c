/* Linked into the static apictl. The machine's nsswitch.conf may name modules that were built for
 * another glibc, and loading them would crash. These two are built in. */
#include <nss.h>

__attribute__((constructor)) static void use_builtin_resolvers(void)
{
	(void)__nss_configure_lookup("hosts", "files dns");
}
