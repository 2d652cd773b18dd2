#include "lib/conf/conf.h"

static const char *const object_names[CONF_OBJECTS] = {
	[CONF_CONTROLLER] = "controller-config",
	[CONF_APIM] = "apim-config",
	[CONF_REGISTRY] = "docker-registry-config",
	[CONF_HPA] = "hpa-configs",
	[CONF_KANIKO] = "kaniko-arguments",
	[CONF_INGRESS] = "ingress-configs",
	[CONF_ROUTE] = "route-configs",
	[CONF_ISTIO] = "istio-configs",
	[CONF_MOUNTS] = "mgw-deployment-configs",
	[CONF_ANALYTICS] = "analytics-config",
	[CONF_GATEWAY] = "gateway-configs",
};

const char *conf_object_name(enum conf_object o)
{
	return o < CONF_OBJECTS ? object_names[o] : "";
}

const char *operator_mode_name(enum operator_mode mode)
{
	static const char *const modes[] = {
		[OPERATOR_DEFAULT] = "default",
		[OPERATOR_CLUSTER_IP] = "clusterIP",
		[OPERATOR_INGRESS] = "ingress",
		[OPERATOR_ROUTE] = "route",
		[OPERATOR_ISTIO] = "istio",
		[OPERATOR_GATEWAY] = "gateway",
	};

	return modes[mode];
}
