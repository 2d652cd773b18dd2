#!/usr/bin/env bash
# Release c6ccbdf3 spares API keys, marks deleted applications, and has the settings of stage 8. It is upgraded to this tree under load.
# full (upgrade): it builds that release
# alone: it replaces the operator
# shellcheck source=tests/e2e/lib.sh
. "$(dirname "$(readlink -f "$0")")/../lib.sh"
release=c6ccbdf3
# shellcheck source=tests/e2e/upgrade.sh
. tests/e2e/upgrade.sh
story "release $release is upgraded under load, and its spared keys, deletions and settings keep their effect"
apis=(kept left)

key_gets() { request "$1" "$2" "/$2/1.0.0${4:-/products}" -H "api_key: $3" "${@:5}"; } # STATUS API KEY [PATH [CURL…]]
id_of() { store apis | jq -er --arg title "$1" '.list[] | select(.name == $title).id'; }
unsubscribe() { # TITLE
	local id
	id=$(store "subscriptions?applicationId=$application" | jq -er --arg api "$(id_of "$1")" '.list[] | select(.apiId == $api).subscriptionId')
	store "subscriptions/$id" -X DELETE
}
session_is_kept() { key_gets 200 kept "$key" /products -D "$TMP/headers" -b "$TMP/cookies" && lacks '[Ss]et-[Cc]ookie: route=' cat "$TMP/headers"; }
effects_check() { # WHEN
	within 30 "$1, the spared key works where it is subscribed" key_gets 200 kept "$key"
	within 30 "and is refused at the API that it has left" key_gets 403 left "$key"
	within 30 "the key of a deleted application is refused" key_gets 401 kept "$deleted_key"
	now "slashes are merged" key_gets 200 kept "$key" //products
	now "a rule responds itself" key_gets 410 kept "$key" /former
}

release_prepare operator portal toolkit gateway
now "release $release is installed" operator_install "$old" "$TMP/images.env"
backend
no_limits
k apply -f - >/dev/null <<<'{"apiVersion": "wso2.com/v1alpha1", "kind": "Security", "metadata": {"name": "issued"}, "spec": {"type": "apiKey"}}'
for name in "${apis[@]}"; do document "$name" /products /former | give "$name-swagger"; done
api kept '{"security": ["issued"], "mergeSlashes": true, "retries": 1, "retryOn": [503], "circuitBreaker": {"failurePercent": 90},
	"backends": [{"url": "http://products"}, {"url": "http://products.'"$NS"'.svc"}], "sessionAffinity": {"cookie": "route"},
	"operations": [{"match": "GET /former", "respond": {"status": 410}}]}'
api left '{"security": ["issued"]}'
within 600 "both APIs are ready" all_ready
for name in "${apis[@]}"; do first_digest[$name]=$(digest "$name"); done

portal_login apim:subscribe
for name in "${apis[@]}"; do within 60 "the portal lists $name" id_of "$name"; done
application_create "$(id_of kept)"
deleted_key=$(key_get)
within 60 "an application's key works" key_gets 200 kept "$deleted_key"
now "that application is deleted" store "applications/$application" -X DELETE
application_create "$(id_of kept)" "$(id_of left)"
key=$(key_get)
within 60 "the key of another one works at the second API" key_gets 200 left "$key"
now "its owner unsubscribes there" unsubscribe left
effects_check "before the upgrade"
now "a caller begins a session" key_gets 200 kept "$key" /products -c "$TMP/cookies"
now "and has its cookie" grep -w route "$TMP/cookies"
load_start kept /kept/1.0.0/products "api_key: $key"

now "this tree is installed over it" operator_install
within 480 "every gateway is built with the new images and rolled out" all_upgraded
effects_check "after the upgrade"
now "the release's cookie is still valid" session_is_kept
now "the owner subscribes again" store subscriptions -d '{"applicationId": "'"$application"'", "apiId": "'"$(id_of left)"'"}'
within 60 "and the spared key works there again" key_gets 200 left "$key"
apis=(kept)
loads_check
