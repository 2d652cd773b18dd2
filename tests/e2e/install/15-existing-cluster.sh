#!/usr/bin/env bash
# make demo CLUSTER=existing in a fresh clone, with a registry that has TLS and a password. PACKAGES names packages that are built.
# full (helm): it builds the packages
# alone: it removes the operator
# shellcheck source=tests/e2e/lib.sh
. "$(dirname "$(readlink -f "$0")")/../lib.sh"
only_locally "it installs another operator"
story "the demo runs on a cluster that is there"
registry=$HOST_IP:5444 password='a "b",c&d'

mkdir -p "$TMP"/{clone,trust} "$STATE/certs.d/$registry"
git ls-files -zco --exclude-standard | tar --null --ignore-failed-read -T - -c | tar -C "$TMP/clone" -x
openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=registry -addext "subjectAltName=IP:$HOST_IP" -keyout "$TMP/key" -out "$TMP/ca.crt" 2>/dev/null
printf 'server = "https://%s"\n[host."https://%s"]\nca = "%s"\n' "$registry" "$registry" "$TMP/ca.crt" >"$STATE/certs.d/$registry/hosts.toml"
for user in pusher reader; do htpasswd -bnB -C 4 "$user" "$password"; done >"$TMP/users"
cat >"$TMP/registry.yml" <<END
version: 0.1
http: {addr: "$registry", tls: {certificate: $TMP/ca.crt, key: $TMP/key}}
auth: {htpasswd: {realm: demo, path: $TMP/users}}
storage: {filesystem: {rootdirectory: $TMP/registry}}
END
docker-registry serve "$TMP/registry.yml" >"$TMP/registry.log" 2>&1 &
afterwards "kill $!; rm -r '$STATE/certs.d/$registry'"
quietly_within 30 "the registry answers" curl -s --cacert "$TMP/ca.crt" "https://$registry/v2/"
kubectl config view --flatten --minify >"$TMP/kubeconfig"
kubectl --kubeconfig "$TMP/kubeconfig" config set-context --current --namespace="$NS" >/dev/null

as_user=()
existing() { # TARGET [VARIABLE=VALUE…]
	env -u MAKEFLAGS -u SAMPLE_TOKENS -u B HOME="$OWN_HOME" SSL_CERT_DIR="$TMP/trust:/etc/ssl/certs" \
		DOCKER_USERNAME=pusher DOCKER_PASSWORD="$password" DOCKER_PULL_USERNAME=reader DOCKER_PULL_PASSWORD="$password" \
		"${as_user[@]}" make -C "$TMP/clone" CLUSTER=existing KUBECONFIG="$TMP/kubeconfig" REGISTRY="$registry/apim" "$@" 2>&1 | tee "$TMP/said"
}
refuses() { ! existing demo "${@:2}" && grep -F "$1" "$TMP/said"; }

now "a missing variable is named" refuses 'DOCKER_PULL_USERNAME is missing' DOCKER_PULL_USERNAME=
now "the registry's certificate is verified" refuses 'unknown authority'
cp "$TMP/ca.crt" "$TMP/trust"
now "a wrong password stops it before the build" refuses 'invalid username/password' DOCKER_PASSWORD=wrong

afterwards 'operator_remove && operator_install'
now "the cluster has no operator" operator_remove
now "make up installs it" existing up
ks create configmap docker-registry-config --from-literal=registryType=HTTPS --from-literal=repositoryName="$registry/apim" \
	--from-file=caCertificate="$TMP/ca.crt" >/dev/null
ks create secret docker-registry docker-registry-credentials --docker-server="$registry" --docker-username=pusher --docker-password="$password" >/dev/null

# From here on, an ordinary user with their own tools works on a system that calls itself Ubuntu.
mkdir -p "$TMP/user/bin"
cp "$(type -P kubectl)" "$(type -P helm)" "$TMP/user/bin"
cp -r "${PACKAGES:-$TMP/clone/build/dist}" "$TMP/user/packages"
rm -rf "$TMP/clone/build"
printf '%s\n' ID=ubuntu ID_LIKE=debian VERSION_ID=24.04 >"$TMP/os-release"
chown -R 4242 "$TMP"
# shellcheck disable=SC2016 # arguments of the inner shell
as_user=(unshare --mount sh -c 'mount --bind "$0" /etc/os-release && exec "$@"' "$TMP/os-release"
	setpriv --reuid 4242 --regid 4242 --clear-groups env HOME="$TMP/user" PATH="$TMP/user/bin:/usr/bin:/bin")
now "without packages, that system is refused" refuses 'expected Debian'
now "with packages, make demo runs" existing demo PACKAGES="$TMP/user/packages"
now "it prints the backend's answer" grep Apples "$TMP/said"
now "and the refusal of a call without a token" grep 900902 "$TMP/said"
same "the gateway's image is in that registry" "$registry" "$(k get api online-store -o jsonpath='{.status.image.ref}' | cut -d/ -f1)"
