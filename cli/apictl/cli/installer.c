#include "cli/apictl/cli/installer.h"

#include "lib/base/attr.h"
#include "lib/base/str.h"

static const struct {
	const char *verb;
	const char *advice;
} commands[] = {
	{ "install",
		"apictl does not install the operator. Helm installs it, together with the API portal:\n\n"
		"  helm install apim apim-operator-*.tgz --set registry.address=registry.example/apim --wait\n\n"
		"docs/install.md explains how to get the chart and push the images." },
	{ "uninstall",
		"apictl does not remove the operator. Helm removes it, and keeps APIs and their gateways:\n\n"
		"  helm uninstall apim\n\n"
		"To delete every API and its gateway too, make a backup (docs/backup.md), and then run:\n\n"
		"  kubectl delete crds,namespaces -l app.kubernetes.io/part-of=apim-operator\n\n"
		"docs/tutorial/remove.md covers an installation without Helm." },
	{ "change",
		"apictl does not change the registry. Set the registry for gateway images with kubectl:\n\n"
		"  kubectl create configmap docker-registry-config -n wso2-system \\\n"
		"    --from-literal=registryType=HTTPS --from-literal=repositoryName=registry.example/gateways \\\n"
		"    --dry-run=client -o yaml | kubectl apply -f -\n\n"
		"If the registry has a password:\n\n"
		"  kubectl create secret docker-registry docker-registry-credentials -n wso2-system \\\n"
		"    --docker-server=registry.example --docker-username=USER --docker-password=PASSWORD \\\n"
		"    --dry-run=client -o yaml | kubectl apply -f -\n\n"
		"docs/registries.md lists the other registry types, and the Secret for pulling." },
};

const char *installer_advice(const char *verb)
{
	for (size_t i = 0; i < ARRAY_LEN(commands); i++)
		if (str_eq(commands[i].verb, verb))
			return commands[i].advice;
	return NULL;
}
