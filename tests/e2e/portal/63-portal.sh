#!/usr/bin/env bash
# The second half of the article: portal, environment, login, import, token with one command, call.
# full (system): integration tests cover the portal
# shellcheck source=tests/e2e/lib.sh
. "$(dirname "$(readlink -f "$0")")/../lib.sh"
story "an API in the portal, and a token for it with one command"
[[ $CLUSTER != local || -e /proc/self/ns/mnt ]] || only_locally "the name wso2apim leads to a node"
apictl=$(readlink -f "$B/bin/apictl")
node=$(kubectl get nodes -o jsonpath='{.items[0].status.addresses[?(@.type=="InternalIP")].address}')
password=$(kubectl get secret wso2apim-admin -n wso2 -o jsonpath='{.data.password}' | base64 -d)

# What the article has its readers write into /etc/hosts, for one command.
printf '127.0.0.1 localhost\n%s wso2apim\n' "$node" >"$TMP/hosts"
# shellcheck disable=SC2016
named() { unshare -m bash -c 'mount --bind "$0" /etc/hosts && exec "$@"' "$TMP/hosts" "$@"; }
mkdir "$TMP/here"
tutorial() { (cd "$TMP/here" && named "$@"); }

# No other API of the cluster has this title.
title=Online-Store-${NS##*-}
backend
sample scenario-1/products_swagger.yaml |
	sed "s|//products|//products.$NS.svc.cluster.local|; s|title: Online-Store|title: $title|" >"$TMP/here/swagger.yaml"
give online-store-swagger products_swagger.yaml <"$TMP/here/swagger.yaml"
api online-store
# shellcheck disable=SC2016 # run when the scenario has ended
afterwards 'tutorial "$apictl" delete api -n "$title" -v v1.0.0 -e k8s -k'

# As printed, with the spellings of the article.
ln -s "$apictl" "$TMP/here/apimcli"
now "add-env as the article has it" tutorial ./apimcli add-env -e k8s \
	--registration https://wso2apim:32001/client-registration/v0.15/register --apim https://wso2apim:32003 \
	--token https://wso2apim:32003/token --admin https://wso2apim:32001/api/am/admin/v0.15 \
	--api_list https://wso2apim:32001/api/am/publisher/v0.15/apis --app_list https://wso2apim:32001/api/am/store/v0.15/application
login() { tutorial "$apictl" login k8s -u admin --password-stdin -k <<<"$password"; }
now "login as the administrator" login
now "init makes a project of the document" tutorial "$apictl" init online-store -oas=./swagger.yaml
is_listed() { k get portalapis -o name | grep .; }
quietly_within 60 "the operator lists the API" is_listed # an earlier import would stay in state CREATED
now "import-api puts it into the portal" tutorial ./apimcli import-api -f online-store/ -e k8s -k
now "set token-type without dashes" tutorial "$apictl" set token-type JWT

within 180 "the API answers" ready online-store
keys() { tutorial "$apictl" get-keys -n "$title" -v v1.0.0 -e k8s --provider admin -k >"$TMP/keys"; }
now "get-keys gives a token" keys
TOKEN=$(tail -n 1 "$TMP/keys")
within 30 "the portal's token gets the products" has_body 200 online-store /store/v1.0.0/products Apples

now "delete app ends it" tutorial "$apictl" delete app -n default-apictl-app -e k8s -k
within 30 "the token is refused" fault 401 900901 online-store /store/v1.0.0/products -H "Authorization: Bearer $TOKEN"
now "delete api -e takes the import back" tutorial "$apictl" delete api -n "$title" -v v1.0.0 -e k8s -k
now "the gateway stays" ready online-store
