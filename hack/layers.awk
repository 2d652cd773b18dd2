# Which folder may include which: make check-layers
#
# A folder is a layer. It may include itself and what stands behind it in `may`; foreign headers belong to the folders
# named in `foreign`, and a header in `internal` is for its own folder only. Includes are written from the root, so that
# all of this can be read off the text.

BEGIN {
	may["lib/base"] = ""
	may["lib/json"] = "lib/base"
	may["lib/yaml"] = "lib/base lib/json"
	may["lib/x509"] = "lib/base"
	may["lib/api"] = "lib/base lib/json"
	may["lib/conf"] = "lib/base lib/json lib/yaml lib/api lib/x509"
	may["lib/msg"] = "lib/base lib/api"
	may["lib/plan"] = "lib/base lib/json lib/api lib/msg"
	may["lib/http"] = "lib/base"
	may["lib/kube"] = "lib/base lib/json lib/yaml lib/api"
	may["lib/bus"] = "lib/base lib/json lib/msg/subject.h"
	may["lib/svc"] = "lib/"
	may["security-svc"] = may["ratelimit-svc"] = may["endpoint-svc"] = "lib/"
	may["builder-svc"] = "lib/ compiler"
	may["api-svc"] = "lib/ compiler gateway/core/auth/backend_jwt.h gateway/core/contract/ gateway/core/http/members.h gateway/core/http/source_ranges.h gateway/core/limit/period.h gateway/core/mcp/tool.h gateway/core/replica/share.h gateway/core/auth/jwt/jwks.h"
	may["watcher"] = may["bus-access"] = "lib/"
	may["portal/server"] = "lib/ portal/ gateway/core/contract/"
	may["portal/launcher"] = "portal/server/nginx_lock.h"
	may["portal/web"] = "lib/base lib/json"
	may["portal/core"] = "lib/base lib/json lib/api lib/plan/reasons.h lib/kube/ops.h portal/web gateway/core/auth/live/"
	may["portal/keys"] = "lib/base lib/json lib/api lib/plan/reasons.h gateway/core/auth/jwt/ portal/core"
	may["portal/token"] = "lib/base lib/json lib/yaml lib/api lib/http/url.h lib/plan/reasons.h portal/core portal/web portal/keys portal/people gateway/core/auth/revoked.h gateway/core/auth/live/"
	may["portal/project"] = "lib/base lib/json lib/yaml lib/api"
	may["portal/people"] = "lib/base lib/json lib/api lib/http/url.h lib/plan/reasons.h gateway/core/auth/jwt/ portal/core portal/web portal/keys"
	may["portal/mail"] = "lib/base lib/json lib/api lib/http/url.h lib/plan/reasons.h portal/core portal/people"
	may["portal/rest"] = "lib/base lib/json lib/yaml lib/api lib/plan/reasons.h portal/"
	may["portal/identity"] = "lib/base lib/json lib/api portal/core portal/mail/notice.h portal/people portal/project portal/rest portal/token"
	may["portal/site"] = "lib/base lib/json lib/api portal/"
	may["portal/usage"] = "lib/base lib/json lib/api portal/core gateway/core/auth/live/"
	may["compiler"] = "lib/base lib/json lib/yaml lib/x509 lib/api gateway/core gateway/schema gateway/hook/hook.h"
	may["gateway/core"] = "lib/base lib/json lib/x509 lib/api/caller/admission.h lib/api/host.h gateway/schema"
	may["gateway/schema"] = "lib/base lib/json"
	may["gateway/usage"] = "gateway/core gateway/shared lib/base lib/json lib/api lib/msg lib/bus"
	may["gateway/copy"] = "lib/json/json.h"
	may["gateway/shared"] = "lib/base gateway/core"
	may["gateway/hook"] = "lib/base lib/json gateway/core/core.h gateway/core/http/header.h"
	may["gateway/nginx"] = may["gateway/launcher"] = "gateway/core gateway/schema gateway/shared gateway/hook/hook.h lib/base lib/json lib/x509 lib/api/host.h lib/api/gateway_pod.h"
	may["cli/manifests"] = "lib/base lib/json lib/yaml lib/api lib/conf lib/plan compiler api-svc security-svc ratelimit-svc gateway/core"
	may["cli/toolkit"] = "lib/base lib/json lib/yaml lib/api compiler cli/manifests gateway/core"
	may["cli/gateway-local"] = "lib/base lib/json lib/yaml lib/api lib/plan compiler cli/manifests api-svc gateway/core gateway/launcher/settings.h"
	may["cli/apictl"] = "lib/base lib/json lib/yaml lib/api lib/http lib/kube lib/bus lib/msg lib/plan portal/project portal/core compiler cli/manifests gateway/core/contract/ gateway/core/auth/external/authorization.h"

	internal["gateway/core/decision.h"] = internal["gateway/core/http/route_trie.h"] = 1
	internal["gateway/schema/ecma.h"] = internal["gateway/schema/evaluate.h"] = internal["gateway/schema/node.h"] = 1

	# Members of nginx's structs that only gateway/nginx/compat*.c may use.
	nginx_internals = "->(listening|reusable|lingering_close|expect_tested|process_header|create_request|reinit_request|request_bufs|busy_bufs|cacheable|gzip_ok|gzip_tested|buffering)[^a-z_]|->(stream|cache|request_body)->|upstream->(conf|finalize_request|header_sent)|->(unparsed_uri|http_version) = [^r]"

	foreign["cjson/"] = "lib/json"
	foreign["cJSON"] = "lib/json"
	foreign["yaml.h"] = "lib/yaml"
	foreign["curl/"] = "lib/http lib/kube"
	foreign["nats/"] = "lib/bus"
	foreign["nats.h"] = "lib/bus"
	foreign["openssl/"] = "lib/base lib/x509 lib/kube lib/bus portal/keys portal/token gateway/core gateway/nginx gateway/launcher"
	foreign["lua.h"] = foreign["lauxlib.h"] = foreign["lualib.h"] = "gateway/hook"
	foreign["zlib.h"] = "lib/base"
	foreign["zip.h"] = "portal/project"
	foreign["expat.h"] = "gateway/core portal/token"
	foreign["protobuf-c/"] = "lib/msg"
	foreign["proto/"] = "lib/msg"
	foreign["ngx_"] = "gateway/nginx"
	foreign["pcre2.h"] = "gateway/schema"
	foreign["cmocka.h"] = ""
}

function layer_of(path, part, n) {
	n = split(path, part, "/")
	if (part[1] == "lib" || part[1] == "gateway" || part[1] == "portal" || part[1] == "cli")
		return part[1] "/" part[2]
	return n > 1 ? part[1] : ""
}

function is_free(layer) {
	return layer == "tests" || layer == "bench" || layer == "deploy"
}

function complain(what) {
	printf "%s:%d: %s\n", FILENAME, FNR, what
	bad++
}

# list: names separated by spaces; one that ends in "/" stands for all below it.
function allowed(list, target, header, entry, n, i) {
	n = split(list, entry, " ")
	for (i = 1; i <= n; i++) {
		if (entry[i] == target || entry[i] == header)
			return 1
		if (entry[i] ~ /\/$/ && index(header, entry[i]) == 1)
			return 1
	}
	return 0
}

function check_foreign(header, prefix) {
	for (prefix in foreign)
		if (index(header, prefix) == 1 && !allowed(foreign[prefix], layer, header))
			complain(layer " may not include " header (foreign[prefix] ? ": that is for " foreign[prefix] : ""))
}

function check_own(header, target) {
	target = layer_of(header)
	if (index(header, "proto/") == 1)
		return check_foreign(header)
	if (target == "" || header ~ /\.\./)
		return complain("\"" header "\" is not written from the root")
	if (target != layer && header in internal)
		return complain(layer " may not include " header ": that is for " target)
	if (target != layer && !allowed(may[layer], target, header))
		complain(layer " may not include " target)
}

FNR == 1 {
	layer = layer_of(FILENAME)
	if (FILENAME ~ /(^|\/)(util|utils|common|helper|helpers|misc)\.[ch]$/)
		complain("a file is named after what it is about")
	if (!is_free(layer) && !(layer in may))
		complain("folder " layer " has no place in hack/layers.awk")
}

is_free(layer) {
	nextfile
}

layer == "gateway/nginx" && FILENAME !~ /\/compat(_[a-z]+)?\.c$/ && $0 ~ nginx_internals {
	complain("nginx's internals are used in gateway/nginx/compat*.c only")
}

# nginx' headers include each other in one order and are not written from our root.
/^[ \t]*#[ \t]*include[ \t]*"ngx_/ {
	next
}

/^[ \t]*#[ \t]*include[ \t]*"/ {
	split($0, quoted, "\"")
	check_own(quoted[2])
}

/^[ \t]*#[ \t]*include[ \t]*</ {
	split($0, angle, /[<>]/)
	check_foreign(angle[2])
}

END {
	exit bad > 0
}
