# shellcheck shell=bash disable=SC2154 # portal.sh sets $portal
# People at the portal's pages, each with a browser of their own, and the programs that they give a token. Sourced after portal.sh.

# connect ENTRY=VALUE…: ConfigMap portal-people has these entries. A client secret is in the Secret of that name.
connect() {
	k create configmap portal-people -n wso2 "${@/#/--from-literal=}" --dry-run=client -o yaml | k apply -f -
}

# browse PERSON URL [CURL OPTION…]: follows redirects and prints the page; $TMP/PERSON.url has its address.
browse() {
	local jar=$TMP/$1.jar
	curl -sL --max-time "$PATIENCE" ${PROVIDER_CA:+--cacert "$PROVIDER_CA"} -b "$jar" -c "$jar" -o "$TMP/$1.html" -w '%{url_effective}' "${@:3}" "$2" >"$TMP/$1.url"
	cat "$TMP/$1.html"
}

# sign_in PERSON PASSWORD: by the portal's link and the provider's form, unless the provider knows this browser; prints what the portal knows about
# the person then.
sign_in() {
	local action
	browse "$1" "$portal/auth/login?to=/auth/me" >"$TMP/page"
	[[ $(cat "$TMP/$1.url") != "$portal/auth/me" ]] || { cat "$TMP/page"; return; }
	action=$(grep -o '<form[^>]*' "$TMP/page" | sed -n 's/.* action="\([^"]*\)".*/\1/p' | sed 's/&amp;/\&/g')
	browse "$1" "$action" --data-urlencode "username=$1" --data-urlencode "password=$2"
}

# sign_out PERSON: prints the provider's page. (In two steps: curl 7.88 reads its cookies again before a redirect, those that have ended too.)
sign_out() {
	browse "$1" "$portal/auth/logout" --no-location -w '%{redirect_url}'
	browse "$1" "$(cat "$TMP/$1.url")"
}

me() { browse "$1" "$portal/auth/me"; }

# personal_token PERSON: a new one, from the page.
personal_token() {
	browse "$1" "$portal/auth/token" -H "Origin: $portal" -d name=laptop -d days=30 | sed -n 's/.*id="token">\([^<]*\).*/\1/p'
}

# program USER PASSWORD: who it is at the REST API, as apictl signs in.
program() {
	local client token
	client=$(curl -s --max-time "$PATIENCE" -u "$1:$2" -H 'Content-Type: application/json' -d '{"clientName":"rest_api_store","grantType":"password"}' \
		"$portal/client-registration/v0.16/register" | jq -r 'if .clientId then "\(.clientId):\(.clientSecret)" else .description end')
	[[ $client == *:* ]] || { echo "$client"; return; }
	token=$(curl -s --max-time "$PATIENCE" -u "$client" -d grant_type=password --data-urlencode "username=$1" --data-urlencode "password=$2" \
		-d scope=apim:subscribe "$portal/oauth2/token" | jq -r .access_token)
	curl -s --max-time "$PATIENCE" -H "Authorization: Bearer $token" "$portal/auth/me"
}
