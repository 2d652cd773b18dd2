#include "lib/conf/pull.h"

#include "lib/conf/conf.h"

const char *conf_pull_secret(const struct conf_registry *r)
{
	return r->pull_secret ? r->pull_secret : "docker-pull-secret";
}

const char *conf_pull_config(
	struct arena *a, const struct conf_registry *r, const struct json *secret)
{
	struct conf_registry any_format = *r;

	/* The configured format describes only the push Secret. */
	any_format.secret_is_userpass = false;
	return conf_docker_config(a, &any_format, secret);
}
