#include "cli/manifests/review/configuration.h"

#include "cli/manifests/cluster.h"
#include "cli/manifests/review/findings.h"
#include "lib/conf/conf.h"

void configuration_review(const struct review *r)
{
	const struct cluster *c = r->cluster;
	const struct json *status =
		cluster_get(c, (struct ref){ KIND_CONFIG_MAP, c->system_ns, CONF_STATUS });
	struct conf_input in = { 0 };

	for (enum conf_object o = CONF_CONTROLLER; o < CONF_OBJECTS; o++) {
		struct review of_config_map = *r;

		of_config_map.object.name = conf_object_name(o);
		conf_input_set(&in, o, cluster_get(c, of_config_map.object), status);
		if (conf_takes_strict_values(&in, o))
			review_change(&of_config_map,
				"is missing, so the strict defaults will apply (docs/security.md#defaults); "
				"to keep the present values, run: kubectl create configmap %s -n %s",
				conf_object_name(o), c->system_ns);
	}
}
