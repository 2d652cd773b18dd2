#!/usr/bin/env bash
# A developer who knows only the portal's address, in a browser.
# full (features): test_devportal.sh takes the same steps
# shellcheck source=tests/e2e/lib.sh
. "$(dirname "$(readlink -f "$0")")/../lib.sh"
story "an API found, a key and an answer, on one page"
only_locally "the portal's node port"
command -v chromedriver >/dev/null || { echo "skip - $STORY: it needs deploy/local/apt.sh chromium-driver" && exit 0; }

# No other API of the cluster has this title.
TITLE=Fruit-${NS##*-}
backend
sample scenario-1/products_swagger.yaml |
	sed "s|//products|//products.$NS.svc.cluster.local|; s|title: Online-Store|title: $TITLE|" >"$TMP/swagger.yaml"
give fruit-swagger products_swagger.yaml <"$TMP/swagger.yaml"
api fruit
within 180 "the API answers" ready fruit

PASSWORD=$(kubectl get secret wso2apim-admin -n wso2 -o jsonpath='{.data.password}' | base64 -d)
NODE=$(kubectl get nodes -o jsonpath='{.items[0].status.addresses[?(@.type=="InternalIP")].address}')
export TITLE PASSWORD NODE TMP PORTAL=https://wso2apim:32001 SHOTS=$TMP
quietly_within 60 "the gateway can be reached" request 401 fruit /store/v1.0.0/products
now "the developer gets the products, and sees the call in the application's usage" timeout 300 python3 tests/integration/portal/devportal.py sample

template=$(template_of fruit)
k patch api fruit --type=merge -p '{"spec": {"portal": {"state": "DEPRECATED", "sunset": "2099-01-01"}}}' >/dev/null
is_deprecated() {
	curl -ski --max-time 5 --noproxy '*' "https://$(k get api fruit -o jsonpath='{.status.endpoint}'):9095/store/v1.0.0/products" >"$TMP/response"
	grep -i '^deprecation: @[1-9]' "$TMP/response" && grep -i '^sunset: Thu, 01 Jan 2099' "$TMP/response"
}
within 60 "responses of a deprecated API have headers Deprecation and Sunset" is_deprecated
same "from the pods that ran before" "$template" "$(template_of fruit)"
