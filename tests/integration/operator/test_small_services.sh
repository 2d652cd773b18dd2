#!/usr/bin/env bash
# test_small_services.sh: security-svc, ratelimit-svc and endpoint-svc with the watcher, against a real API server and bus: what
# a person does to their objects, and what becomes of them. APICTL names an apictl beside which the services stand.
# full (integration): it starts an API server, and unit tests cover the same features
# shellcheck disable=SC2317 # tests are called by name
set -uo pipefail
# shellcheck source=tests/integration/support/shell.sh
. "$(dirname "$0")/../support/shell.sh"
[[ -n ${NATS_URL:-} ]] || exec tests/integration/support/with-nats.sh "$TREE/tests/integration/operator/test_small_services.sh" "$@"

bin=$(readlink -f "$(dirname "${APICTL:-build/release/bin/apictl}")")
services=(watcher security-svc ratelimit-svc endpoint-svc)
for program in "${services[@]}"; do
	[[ -x $bin/$program ]] || { echo "test_small_services.sh: SKIPPED: $bin/$program is missing (make)" >&2; exit 77; }
done
k() { kubectl "$@"; }
diagnose() { tail -n 5 "$TMP"/*.out; }
condition() { # KIND NAME TYPE STATUS REASON
	[[ $(k get "$1" "$2" -o "jsonpath={.status.conditions[?(@.type=='$3')].status} {.status.conditions[?(@.type=='$3')].reason}") == "$4 $5" ]]
}
exists() { k get "$@"; }
gone() { ! k get "$@"; }
is() { [[ $(k get "$1" "$2" "${@:5}" -o "jsonpath=$3") == "$4" ]]; }
has_event() { k get events --field-selector "involvedObject.name=$1,reason=$2" -o name | grep .; }
policies() { k get configmap policy-configmap -o 'jsonpath={.data.policies\.yaml}'; }
has_policy() { policies | grep >/dev/null "\"$1\":"; }
has_no_policy() { ! has_policy "$1"; }
versions() { k get securities,ratelimitings,targetendpoints,configmaps,secrets,deployments,services,hpa -o 'jsonpath={range .items[*]}{.kind}/{.metadata.name} {.metadata.resourceVersion}{"\n"}{end}'; }

k create -f deploy/crds >/dev/null
crds_await crd --all >/dev/null
k create namespace wso2-system >/dev/null
for name in controller-config apim-config; do k create configmap "$name" -n wso2-system >/dev/null; done
for service in "${services[@]}"; do
	NATS_USER='' LISTEN_PORT=-1 POD_NAME=$service-0 setpriv --pdeathsig KILL -- "$bin/$service" >"$TMP/$service.out" 2>&1 &
done

security() { # NAME CERTIFICATE [OPTION…]
	k apply "${@:3}" -f - <<-END
		apiVersion: wso2.com/v1alpha1
		kind: Security
		metadata: {name: $1}
		spec: {type: JWT, issuer: https://i.example, certificate: $2}
	END
}
limit() { # NAME LIMIT
	k apply -f - <<-END
		apiVersion: wso2.com/v1alpha1
		kind: RateLimiting
		metadata: {name: $1}
		spec: {type: advance, timeUnit: min, unitTime: 1, requestCount: {limit: $2}}
	END
}
endpoint() { # NAME IMAGE MODE
	k apply -f - <<-END
		apiVersion: wso2.com/v1alpha1
		kind: TargetEndpoint
		metadata: {name: $1, labels: {app: wso2}}
		spec: {protocol: http, port: 80, targetPort: 9090, mode: $3, deploy: {name: $1, dockerImage: "$2", count: 2, cpuLimit: 1000m}}
	END
}
rolled_out() { # DEPLOYMENT: what the controller, which does not run here, would say
	local generation
	generation=$(k get deployment "$1" -o 'jsonpath={.metadata.generation}')
	k patch deployment "$1" --subresource=status --type=merge -p "{\"status\":{\"observedGeneration\":$generation,\"replicas\":2,\"updatedReplicas\":2,\"availableReplicas\":2,\"readyReplicas\":2,\"conditions\":[{\"type\":\"Progressing\",\"status\":\"True\",\"reason\":\"NewReplicaSetAvailable\",\"message\":\"\",\"lastUpdateTime\":\"2026-01-01T00:00:00Z\",\"lastTransitionTime\":\"2026-01-01T00:00:00Z\"}]}}"
}

test_1_a_security_waits_for_its_secret_and_follows_it() {
	security petstore petstore-cert
	eventually condition security petstore ResolvedRefs False SecretNotFound
	gone secret petstore-security
	openssl req -x509 -newkey rsa:2048 -nodes -keyout /dev/null -subj /CN=i -days 365 -out "$TMP/cert.pem" 2>/dev/null
	k create secret generic petstore-cert --from-file=server.pem="$TMP/cert.pem"
	eventually condition security petstore Ready True Ready
	k get secret petstore-security -o 'jsonpath={.data.security\.json}' | base64 -d | grep >/dev/null 'BEGIN PUBLIC KEY'
	openssl req -x509 -newkey rsa:2048 -nodes -keyout "$TMP/key.pem" -subj /CN=i -out "$TMP/cert.pem" 2>/dev/null
	"$TREE/tests/age-certificate.sh" "$TMP/cert.pem" "$TMP/key.pem"
	k create secret generic petstore-cert --from-file=server.pem="$TMP/cert.pem" --dry-run=client -o yaml | k replace -f -
	eventually condition security petstore CertificatesValid True CertificateExpiresSoon
	k delete secret petstore-security
	eventually exists secret petstore-security
	eventually has_event petstore CertificateExpiresSoon
}

test_2_a_security_that_breaks_keeps_what_was_compiled() {
	local before
	eventually condition security petstore Ready True Ready
	before=$(k get secret petstore-security -o 'jsonpath={.data}')
	k delete secret petstore-cert
	eventually condition security petstore Ready False SecretNotFound
	same "$before" "$(k get secret petstore-security -o 'jsonpath={.data}')"
	# By this api-svc knows that its APIs are not ready.
	is secret petstore-security '{.metadata.annotations.apim\.wso2\.com/outdated}' true
	k create secret generic petstore-cert --from-file=server.pem="$TMP/cert.pem"
	eventually condition security petstore Ready True Ready
	is secret petstore-security '{.metadata.annotations.apim\.wso2\.com/outdated}' ''
}

test_2_then_the_installation_gets_a_secret_once() {
	local before
	gone secret apim-api-keys -n wso2-system
	security default-security-jwt default-cert
	gone secret apim-api-keys -n default
	security default-security-jwt default-cert -n wso2-system
	eventually exists secret apim-api-keys -n wso2-system
	before=$(k get secret apim-api-keys -n wso2-system -o 'jsonpath={.data.key} {.metadata.resourceVersion} {.metadata.ownerReferences}')
	[[ $(base64 -d <<<"${before%% *}") =~ ^[0-9a-f]{64}$ ]]
	security default-security-jwt other-cert -n wso2-system
	eventually is security default-security-jwt '{.status.observedGeneration}' 2 -n wso2-system
	same "$before" "$(k get secret apim-api-keys -n wso2-system -o 'jsonpath={.data.key} {.metadata.resourceVersion} {.metadata.ownerReferences}')"
	k delete security default-security-jwt
	k delete security default-security-jwt -n wso2-system
}

default_policy() { k get secret default-security-jwt-security -n wso2-system -o 'jsonpath={.data.security\.json}' | base64 -d; }
default_policy_has() { default_policy | grep >/dev/null "$1"; }
default_policy_lacks() { ! default_policy_has "$1"; }
announce_portal() {
	k create configmap portal -n wso2-system --from-literal=issuer=https://wso2apim:32001/oauth2/token \
		--from-literal=audience=http://org.wso2.apimgt/gateway --from-literal=jwksURL=https://portal.example/jwks
}

test_2_then_the_portal_is_trusted_while_it_is_announced() {
	local message condition='{.status.conditions[?(@.type=="KeyCompromised")].message}'
	k patch configmap controller-config -n wso2-system -p 'data: {trustSampleCertificate: "true"}'
	k apply -f deploy/controller-configs/default_security_cr.yaml
	eventually default_policy_has 'BEGIN PUBLIC KEY'
	announce_portal
	eventually default_policy_has https://portal.example/jwks
	default_policy_has 'BEGIN PUBLIC KEY'
	k delete configmap portal -n wso2-system
	eventually default_policy_lacks https://portal.example/jwks
	announce_portal
	eventually default_policy_has https://portal.example/jwks
	is security default-security-jwt '{.metadata.generation}' 1 -n wso2-system
	# The command of the condition, as a person copies it.
	message=$(k get security default-security-jwt -n wso2-system -o "jsonpath=$condition")
	bash -c "kubectl ${message##*: kubectl }"
	eventually default_policy_lacks 'BEGIN PUBLIC KEY'
	default_policy_has https://portal.example/jwks
	eventually is security default-security-jwt "$condition" '' -n wso2-system
	is security default-security-jwt '{.status.conditions[-1:].type} {.status.conditions[-1:].status}' 'Ready True' -n wso2-system
	k delete configmap portal controller-config -n wso2-system
	k delete -f deploy/controller-configs/default_security_cr.yaml
}

test_3_limits_are_rendered_and_edits_by_hand_are_not_kept() {
	limit five-req 5
	eventually condition ratelimiting five-req Ready True Ready
	has_policy five-req
	has_policy five
	k patch configmap policy-configmap --type=merge -p '{"data":{"policies.yaml":"mine"}}'
	eventually has_policy five-req
	k patch configmap policy-configmap --type=merge -p '{"immutable":true,"data":{"policies.yaml":"mine"}}'
	eventually condition ratelimiting five-req Ready False Rejected
	k get ratelimiting five-req -o 'jsonpath={.status.problem}' | grep 'delete it'
	k delete configmap policy-configmap
	eventually has_policy five-req
	eventually condition ratelimiting five-req Ready True Ready
}

test_4_a_short_name_belongs_to_one() {
	limit five-other 6
	eventually condition ratelimiting five-other Published True NameConflict
	condition ratelimiting five-req Published True Published
	same five "$(k get ratelimiting five-req -o 'jsonpath={.status.alias}')"
	eventually has_event five-other NameConflict
	k delete ratelimiting five-req
	eventually condition ratelimiting five-other Published True Published
	eventually is ratelimiting five-other '{.status.alias}' five
	has_no_policy five-req
}

test_5_many_limits_at_once_are_all_rendered() {
	local i
	for i in $(seq 20); do limit "many$i" "$i"; done
	for i in $(seq 20); do
		eventually has_policy "many$i"
		eventually condition ratelimiting "many$i" Ready True Ready
	done
	k delete ratelimitings --all
	eventually gone configmap policy-configmap
	eventually gone configmap policy-configmap-keeper
}

test_5_then_a_change_of_one_limit_is_no_news_to_the_others() {
	local i before='' looks=0
	limit a-keeper 1
	eventually condition ratelimiting a-keeper Ready True Ready
	for i in $(seq 10); do limit "quiet$i" "$i"; done
	for i in $(seq 10); do eventually condition ratelimiting "quiet$i" Ready True Ready; done
	others() { k get ratelimitings -o 'jsonpath={range .items[*]}{.metadata.name} {.metadata.resourceVersion}{"\n"}{end}' | grep -v -e '^quiet5 ' -e '^a-keeper '; }
	settled() { # nothing has changed over ten looks
		local now
		now=$(others)
		if [[ $now == "$before" ]]; then looks=$((looks + 1)); else looks=0; fi
		before=$now
		((looks >= 10))
	}
	eventually settled
	limit quiet5 55
	eventually has_count 55
	eventually settled_status quiet5
	same "$before" "$(others)"
	k patch configmap policy-configmap --type=merge -p '{"data":{"policies.yaml":"mine"}}'
	eventually has_policy quiet5
	# Who kept the documents goes: the next one does, and sees to edits by hand.
	k delete ratelimiting a-keeper
	eventually has_no_policy a-keeper
	eventually another_keeper
	k delete configmap policy-configmap
	eventually has_policy quiet5
	k delete ratelimitings --all
	eventually gone configmap policy-configmap
}
has_count() { policies | grep >/dev/null "count: $1"; }
# Another one than a-keeper keeps the documents, and its status says so.
another_keeper() {
	local now
	now=$(k get configmap policy-configmap-keeper -o 'jsonpath={.data.keeper}')
	[[ $now != a-keeper ]] && k get ratelimiting "$now" -o 'jsonpath={.status.children}' | grep >/dev/null policy-configmap
}
settled_status() { [[ $(k get ratelimiting "$1" -o 'jsonpath={.metadata.generation}') == "$(k get ratelimiting "$1" -o 'jsonpath={.status.observedGeneration}')" ]]; }

test_6_a_backend_is_run_and_becomes_ready_with_its_rollout() {
	endpoint products products:1 privateJet
	eventually exists deployment products
	eventually exists service products
	eventually exists hpa products-hpa
	eventually condition targetendpoint products Ready Unknown Progressing
	rolled_out products
	eventually condition targetendpoint products Ready True Ready
	is targetendpoint products '{.status.url}' http://products.default:80
	is service products '{.spec.selector}' '{"apim.wso2.com/target-endpoint":"products"}'
}

test_7_replicas_are_the_autoscalers() {
	k scale deployment products --replicas=4
	endpoint products products:2 privateJet
	eventually is deployment products '{.spec.template.spec.containers[0].image}' products:2
	is deployment products '{.spec.replicas}' 4
	rolled_out products
	eventually condition targetendpoint products Ready True Ready
}

test_8_what_a_person_changes_or_deletes_is_put_right() {
	k patch service products --type=json -p '[{"op":"replace","path":"/spec/ports/0/targetPort","value":1234}]'
	eventually is service products '{.spec.ports[0].targetPort}' http-port
	k delete hpa products-hpa
	eventually exists hpa products-hpa
}

test_9_configuration_reaches_what_runs_already() {
	k create configmap controller-config -n wso2-system --from-literal=resourceRequestCPUTarget=123m
	eventually is deployment products '{.spec.template.spec.containers[0].resources.requests.cpu}' 123m
	rolled_out products
	eventually condition targetendpoint products Ready True Ready
}

# round_trip NAMESPACE: each service reconciles a new object there, behind all events that it has now.
round_trip() {
	local kind
	k create namespace "$1"
	k create -n "$1" -f - <<-END
		apiVersion: v1
		kind: List
		items:
		- {apiVersion: wso2.com/v1alpha1, kind: Security, metadata: {name: marker}, spec: {type: JWT, issuer: i, certificate: none}}
		- {apiVersion: wso2.com/v1alpha1, kind: RateLimiting, metadata: {name: marker}, spec: {type: advance, timeUnit: min, unitTime: 1, requestCount: {limit: 1}}}
		- {apiVersion: wso2.com/v1alpha1, kind: TargetEndpoint, metadata: {name: marker}, spec: {port: 80, deploy: {}}}
	END
	for kind in security ratelimiting targetendpoint; do eventually is "$kind" marker '{.status.observedGeneration}' 1 -n "$1"; done
}

test_a_then_nothing_is_written() {
	local before
	eventually condition targetendpoint products Reconciling "" "" # settled
	eventually is targetendpoint products '{.status.requeue}' ''
	round_trip first-marker
	before=$(versions)
	round_trip second-marker
	same "$before" "$(versions)"
}

test_b_a_sidecar_runs_nothing_of_its_own() {
	endpoint products products:2 sidecar
	eventually condition targetendpoint products Programmed True NoWorkload
	eventually gone deployment products
	eventually gone service products
	eventually gone hpa products-hpa
}

test_b2_a_missing_service_is_reported_until_it_exists() {
	k apply -f - <<<'{apiVersion: wso2.com/v1alpha1, kind: TargetEndpoint, metadata: {name: elsewhere}, spec: {port: 80, deploy: {}}}'
	eventually condition targetendpoint elsewhere Reconciling True ServiceNotFound
	condition targetendpoint elsewhere Ready True Ready
	k create service clusterip elsewhere --tcp=81
	eventually is targetendpoint elsewhere '{.status.problem}' 'Service "elsewhere" has no port 80; add it there, or correct the TargetEndpoint'\''s port'
	k patch service elsewhere --type=json -p '[{"op": "replace", "path": "/spec/ports/0/port", "value": 80}]'
	eventually is targetendpoint elsewhere '{.status.problem}' ''
	is targetendpoint elsewhere '{.status.requeue.intervalSeconds}' '' # the watcher sees the Service
	k delete targetendpoint,service elsewhere
}

test_c_a_bad_field_is_said_and_mended_by_an_edit() {
	k apply -f - <<-END
		apiVersion: wso2.com/v1alpha1
		kind: TargetEndpoint
		metadata: {name: bad}
		spec: {protocol: http, deploy: {name: bad, dockerImage: "bad:1", reqMemory: lots}}
	END
	eventually condition targetendpoint bad Accepted False InvalidField
	gone deployment bad
	endpoint bad bad:1 privateJet
	eventually exists deployment bad
	eventually condition targetendpoint bad Accepted True Valid
}

run_tests
