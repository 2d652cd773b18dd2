#!/usr/bin/env bash
# record.sh NAME: keeps in tests/released/NAME what the programs of this tree write; see README.md.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/../.."
name=${1:?which folder}
out=tests/released/$name/contracts
images=tests/released/$name/images
B=build/release
MIN_BYTES=1700 # of a contract that is kept: smaller ones have nothing that larger ones do not have
make --no-print-directory -j2 all $B/tests/unit-tests
tmp=$(mktemp -d)
trap 'rm -rf "$tmp"' EXIT
rm -rf "tests/released/$name"
mkdir -p "$out" "$images"

compile() { # NAME FOLDER CONF [POLICY]
	$B/bin/toolkit compile --swagger "$2" --conf "$3" ${4:+--policy "$4"} --out "$tmp/out" >/dev/null 2>"$tmp/messages" || { cat "$tmp/messages"; return 1; }
	(($(wc -c <"$tmp/out/contract.json") < MIN_BYTES)) || cp "$tmp/out/contract.json" "$out/$1.json"
}

for contract in tests/golden/toolkit/*/contract.json; do
	folder=${contract%/*}
	documents=$tmp/${folder##*/}
	cp -r "$folder" "$documents"
	rm -f "$documents"/{conf.yaml,contract.json,diagnostics.txt}
	conf=$folder/conf.yaml
	[[ -f $conf ]] || conf=tests/golden/toolkit/conf.yaml
	compile "${folder##*/}" "$documents" "$conf"
done

RECORD=$name $B/tests/unit-tests tests/unit/released/test_messages.c
# Private keys stay out of the repository: the operator issues the gateways' certificates again.
sed -i -E 's/,"tls\.(crt|key)":"[^"]*"//g' "tests/released/$name"/{building,settled}.json
# The samples' contracts and images, from what api-svc gave to their builds and pods.
cluster=tests/released/$name/settled.json
for api in $(jq -r '.objects[].object | select(.kind == "API").metadata.name' "$cluster"); do
	mkdir "$tmp/sample-$api"
	jq -r --arg name "$api-dockerfile" '[.objects[].object] |
		(.[].metadata | select(.name == $name).annotations."apim.wso2.com/build" | fromjson.definitions[0]) as $copy |
		.[] | select(.metadata.name == $copy).data[]' "$cluster" >"$tmp/sample-$api/swagger.json"
	jq -r --arg name "$api-mgw-conf" '.objects[].object | select(.metadata.name == $name).data[] | @base64d' "$cluster" >"$tmp/$api.conf"
	compile "sample-$api" "$tmp/sample-$api" "$tmp/$api.conf"
	$B/bin/toolkit bundle --swagger "$tmp/sample-$api" --conf "$tmp/$api.conf" --out "$tmp/out" >/dev/null
	cp "$tmp/out/documents.jsonl" "$images/$api.jsonl"
	jq -j --arg name "$api" '[.objects[].object] |
		(.[] | select(.metadata.name == $name) | (select(.kind == "Deployment").spec.template.spec.volumes[].secret.secretName,
			(select(.spec.sharedGateway) | "\($name).member-of.\(.spec.sharedGateway)"))) as $secret |
		.[] | select(.kind == "Secret" and .metadata.name == $secret).data.conf // empty | @base64d' "$cluster" >"$images/$api.stage"
done
RECORD=$name $B/tests/unit-tests tests/unit/released/test_contracts.c
tests/integration/support/with-apiserver.sh tests/released/record_servers.sh "tests/released/$name" >"$tmp/messages" 2>&1 || { cat "$tmp/messages"; exit 1; }
du -sh "tests/released/$name"
