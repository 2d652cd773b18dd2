#!/usr/bin/env bash
# A registry with a private CA, behind a proxy that refuses as Harbor, Amazon and Docker Hub are documented to.
# alone: it changes the registry of the operator
# full (registries): the settings of few installations
# shellcheck source=tests/e2e/lib.sh
. "$(dirname "$(readlink -f "$0")")/../lib.sh"
only_locally "a proxy in front of the registry"
story "private CA, rate limit, refused pushes, immutable tags, pruned images"
build_in "" # Kaniko as root
front=$HOST_IP:5443
openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=registry -addext "subjectAltName=IP:$HOST_IP" -keyout "$TMP/key" -out "$TMP/ca.crt" 2>/dev/null
mkdir -p "$STATE/certs.d/$front"
printf 'server = "https://%s"\n[host."https://%s"]\nca = "%s"\n' "$front" "$front" "$TMP/ca.crt" >"$STATE/certs.d/$front/hosts.toml"
# The file $TMP/METHOD-REASON switches a refusal on.
cat >"$TMP/nginx.conf" <<END
daemon off; master_process off; pid $TMP/pid;
events {}
http {
	access_log off; client_max_body_size 0; client_body_temp_path $TMP/bodies; proxy_buffering off;
	proxy_set_header Host \$http_host; proxy_set_header X-Forwarded-Proto https;
	server {
		listen $front ssl; ssl_certificate $TMP/ca.crt; ssl_certificate_key $TMP/key;
		location / { proxy_pass http://$LOCAL_REGISTRY; }
		location ~ /manifests/ {
			if (-f $TMP/\$request_method-limited) { add_header Retry-After 8 always; return 429; }
			if (-f $TMP/\$request_method-unknown) { return 404 '{"errors":[{"code":"NAME_UNKNOWN","message":"The repository does not exist"}]}'; }
			if (-f $TMP/\$request_method-immutable) { return 412 '{"errors":[{"code":"PRECONDITION","message":"configured as immutable"}]}'; }
			proxy_pass http://$LOCAL_REGISTRY;
		}
	}
}
END
nginx -c "$TMP/nginx.conf" -e stderr &
afterwards "kill $!; rm -r '$STATE/certs.d/$front'; unconfigure docker-registry-config kaniko-arguments"
registry() {
	ks create configmap docker-registry-config --from-literal=registryType=HTTPS --from-literal=repositoryName="$front/private" "$@" \
		--dry-run=client -o json | ks apply -f - >/dev/null
}
if [[ ${BUILDER:-} == direct ]]; then
	set_key mgwRuntimeImg "$(image gateway | sed "s/^$LOCAL_REGISTRY/$front/")"
else
	ks create configmap kaniko-arguments --from-literal=kanikoArguments="--insecure-registry=$LOCAL_REGISTRY" >/dev/null
fi
registry
backend
document store '!/products' | give store-swagger
api store
reports 30 "a certificate that is not trusted" store '*certificate*caCertificate*'
touch "$TMP"/{HEAD-limited,PUT-unknown}
registry --from-file=caCertificate="$TMP/ca.crt"
reports 30 "a rate limit" store '*HTTP 429*Retry-After*'
rm "$TMP/HEAD-limited"
reports 90 "a repository that has to be created" store '*does not exist*singleRepository*'
rm "$TMP/PUT-unknown"
if [[ ${BUILDER:-} != direct ]]; then
	set_key buildLimitMemory 40Mi
	{ document store '!/products' /large && echo "x-values: [$(printf '0,%.0s' {1..450000})]"; } | give store-swagger
	reports 90 "a build that runs out of memory" store '*out of memory*buildLimitMemory*'
	set_key buildLimitMemory 1Gi
	document store '!/products' | give store-swagger
fi
registry --from-file=caCertificate="$TMP/ca.crt" --from-literal=singleRepository=true
within 120 "with the CA the API is ready" ready store
same "its image is a tag of the one repository" "$front/private" "$(k get api store -o jsonpath='{.status.image.ref}' | cut -d: -f1,2)"

before=$(digest store)
touch "$TMP/PUT-immutable"
edit store '{"override": true}'
if [[ ${BUILDER:-} == direct ]]; then
	reports 90 "a forced build may not replace its tag" store '*immutable*'
	within 60 "then the image that is there is used" is store Built 'True ImageExists*'
else
	within 120 "a forced build that may not replace its tag ends" ready store
fi
same "the image is the same" "$before" "$(digest store)"
rm "$TMP/PUT-immutable"

# The node has the image that runs, so this one is pruned before any pod may start.
edit store '{"override": null}'
k create quota no-gateway --hard=pods=0 --scopes=NotTerminating >/dev/null
document store '!/products' /more | give store-swagger
quietly_within 120 "another image is built" has_problem store 'the pod is refused*'
curl -fsS -X DELETE "http://$LOCAL_REGISTRY/v2/private/manifests/$(digest store)"
k delete quota no-gateway >/dev/null
# The status shows this problem only during the build, which can end between two polls.
warned() { k get events --field-selector reason=ImageMissing | grep 'no longer has image.*built again'; }
within 60 "an image that the registry no longer has" warned
within 120 "it is built again and runs" ready store
within 30 "and answers" request 401 store /store/1.0.0/more
