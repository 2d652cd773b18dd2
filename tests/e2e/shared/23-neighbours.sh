#!/usr/bin/env bash
# Members are added, changed, broken and deleted, while one neighbour is under load and another has an open WebSocket.
# long: five builds
# full (shared): it needs many builds
# shellcheck source=tests/e2e/lib.sh
. "$(dirname "$(readlink -f "$0")")/../lib.sh"
# shellcheck source=tests/e2e/shared/members.sh
. "$E2E/shared/members.sh"
only_locally "its backends run on the cluster's machine"
story "no change of a member disturbs another"
settled() { apictl wait "api/$1" --timeout="$(patience_for 180)"; }
image_of_api() { k get api "$1" -o jsonpath='{.status.image.ref}@{.status.image.digest}'; }

# ---- the neighbours ----

streams=(build/tools/streams/bin/python "$E2E/streams.py")
"${streams[@]}" serve "$HOST_IP" >"$TMP/ports" 2>"$TMP/streams.log" &
afterwards "kill $!"
quietly_within 30 "the backend of streams runs" grep . "$TMP/ports"
read -r websocket_port _ <"$TMP/ports"
port=$(free_port)
serve_on_host echo "$port" python3 "$E2E/stack/echo.py" "$HOST_IP" "$port" echo
to_echo='"backends": [{"url": "http://echo:8000"}]'

no_limits
resource SharedGateway shop '{replicas: 2}'
document chat '!/room' | give chat-swagger
member chat '{"backends": [{"url": "http://'"$HOST_IP:$websocket_port"'"}]}'
document steady '!/products' | give steady-swagger
member steady "{$to_echo}"
now "the first member is ready" settled chat
now "the second member is ready" settled steady
quietly_within 60 "both pods run" k rollout status deployment/shop --timeout=1s
quietly_within 30 "the Service has endpoints" call 200 steady /products
pods=$(pod_histories shop)

"${streams[@]}" hold "$(service_url shop | sed s/https/wss/)/chat/1.0.0/room" >"$TMP/websocket" 2>&1 &
websocket=$!
afterwards "kill $websocket"
within 30 "a WebSocket is open" prints '^open$' cat "$TMP/websocket"
clients_start steady /products

# ---- a member with a hook and a backend's credentials ----

k create secret generic login --from-literal=api=orders --from-literal=backends=http://echo:8000 \
	--from-literal=header=X-Login --from-literal=value=first-secret >/dev/null
give orders-hooks mark.lua <<<'request.headers["X-Hook"] = "marked"'
orders_release() { { document orders "!$1" && echo 'x-apim-request-hook: mark.lua'; } | give orders-swagger; }
orders_release /first
member orders "{$to_echo,"' "backendSecrets": ["login"], "definition": {"configmapName": "orders-swagger", "hooks": ["orders-hooks"]}}'
now "a third member joins" settled orders
within 30 "its hook runs" response_has '"x-hook": "marked"' orders /first
now "its backend gets its credentials" response_has '"x-login": "first-secret"' orders /first
now "a neighbour calls the same backend" call 200 steady /products
now "without that hook and those credentials" lacks 'marked|secret' cat "$TMP/body"
k patch secret login -p '{"stringData": {"value": "second-secret"}}' >/dev/null
now "the credentials are edited" settled orders
now "the backend gets the new ones" response_has second-secret orders /first
now "only Secrets contain them" lacks second-secret k get apis,sharedgateways,configmaps,pods,events -o json
now "the pods do not log them" lacks '(first|second)-secret' k logs -l app=shop --tail=-1
edit steady '{"backendSecrets": ["login"]}'
reports 30 "another member may not use them" steady '*login*'
edit steady '{"backendSecrets": null}'

edit orders '{"headers": {"response": {"set": {"X-Edit": "one"}}}}'
now "a setting is edited" settled orders
now "the next call has it" response_has 'x-edit: one' orders /first

# ---- releases ----

first=$(image_of_api orders)
orders_release /second
now "a new document is built" settled orders
now "the next call reaches its operation" call 200 orders /second
now "apictl history lists the first image" prints "$(cut -d@ -f2 <<<"$first" | cut -c1-19)" apictl history orders
now "apictl rollback accepts a member" apictl rollback orders
within 60 "the first document is served again" call 200 orders /first
now "the rollback is ended" apictl rollback orders --end
now "the second document returns" settled orders
edit orders "{\"image\": \"$(image_of_api steady)\"}"
within 30 "spec.image is refused with other documents" is orders Accepted 'False ImageMismatch*'
now "the member keeps serving" call 200 orders /second
orders_release /first
edit orders '{"image": null}'
now "the first document is released again" settled orders

document steady '!/products' | give promoted-swagger
api promoted "{$to_echo, \"image\": \"$(image_of_api steady)\"}"
within 120 "a member's image runs in dedicated pods" request 200 promoted /steady/1.0.0/products
now "without a build" no_builds promoted

# ---- finding a call ----

promoted_call() { request "$1" promoted /steady/1.0.0/products -H "X-Request-ID: $NS-$2"; } # STATUS ID
"$B/bin/apictl" logs -A -f --since=1m --status=4xx >"$TMP/followed" 2>&1 &
follower=$!
afterwards "kill $follower"
now "a member gets a call" call 200 orders /first -H "X-Request-ID: $NS-shared"
within 30 "apictl logs finds it by the member's name" prints "orders  200  GET /orders/1.0.0/first .* $NS-shared" apictl logs orders
now "and not by a neighbour's" lacks . apictl logs steady --request-id="$NS-shared"
edit promoted "{\"backends\": [{\"url\": \"http://$HOST_IP:$(free_port)\"}]}"
within 120 "a call of the dedicated gateway fails" promoted_call 500 failed
within 30 "apictl logs -A finds its cause" prints "$NS/promoted  500 .* cannot connect to $HOST_IP:[0-9]+: Connection refused" \
	apictl logs -A --request-id="$NS-failed"
now "both gateways refuse a call" call 404 orders /unknown-shared
request 404 promoted /steady/1.0.0/unknown-dedicated >/dev/null
within 30 "apictl logs -f prints that of the shared one" prints "$NS/orders  404  GET .*/unknown-shared" cat "$TMP/followed"
within 30 "and that of the dedicated one" prints "$NS/promoted  404  GET .*/unknown-dedicated" cat "$TMP/followed"
kill "$follower"
now "apictl top says that the logs do not cover a month" prints '"logsBegin"' apictl top promoted --since=30d -o json
k delete api promoted >/dev/null

# ---- mistakes ----

give orders-swagger <<<'paths: ['
within 30 "a broken document is refused" is orders Accepted 'False InvalidDefinition*'
orders_release /first
edit orders '{"replicas": 3}'
within 30 "a setting of the pods is refused with its remedy" is orders Accepted 'False InvalidField*spec.replicas*SharedGateway*'
now "the member keeps serving" call 200 orders /first
edit orders '{"replicas": 1}'
give orders-hooks mark.lua <<<'while true do end'
within 180 "an endless hook fails its member's calls" call 500 orders /first

document steady '!/products' | give rival-swagger
member rival "{$to_echo, \"image\": \"$(image_of_api steady)\", \"basePath\": \"/steady\"}"
within 180 "an overlapping base path is refused" is rival Programmed 'False BasePathTaken*"steady"*'
edit rival '{"basePath": "/orders/1.0.0"}'
within 180 "so is an equal one" is rival Programmed 'False BasePathTaken*"orders"*'
k delete api orders >/dev/null
within 60 "the path is free when its member is deleted" ready rival
now "the waiting member serves it, from spec.image with the same documents" responds 200 "$(service_url shop)/orders/1.0.0/products"

document shop | give shop-swagger
api shop
within 30 "an API with a SharedGateway's name is refused" is shop Accepted 'False NameConflict*'
resource SharedGateway steady '{}'
within 30 "a SharedGateway with an API's name is refused" gateway_is steady Accepted 'False NameConflict'
k delete api/shop sharedgateway/steady api/rival --cascade=foreground >/dev/null
within 60 "a deleted member's path is unknown" responds 404 "$(service_url shop)/orders/1.0.0/products"

# ---- what the neighbours have noticed ----

now "apictl status names the gateway" prints shop apictl status steady
now "apictl explain finds an operation" prints echo:8000 apictl explain steady GET /steady/1.0.0/products
now "apictl top shows the member's calls" prints 'GET /products' apictl top steady --since=20m
now "and no other member's" lacks 'GET /(first|second)' apictl top steady --since=20m
clients_finish "no call of the neighbour has failed"
kill "$websocket" || true
within 30 "the WebSocket has stayed open" prints '^still open' cat "$TMP/websocket"
now "no pod was restarted or unready" pods_are_undisturbed shop "$pods"
