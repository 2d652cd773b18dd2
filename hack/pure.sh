#!/bin/bash
# Checks that the code that decides does no I/O: hack/pure.sh BUILD_VARIANT_FOLDER SERVICE...
#
# It inspects every object file of the services and of the pure libraries, apart from main.o and the files in "effects".
# These files may use only each other, and the functions of other libraries that are listed below. Any other symbol is printed.
set -euo pipefail

build=$1
shift
libraries=(lib/{base,json,yaml,x509,api,conf,msg,plan} compiler gateway/{core,hook,schema})

# These files exist to have an effect. Pure code cannot call them.
effects=(
	lib/base/{file,fiber}
	gateway/core/contract/offer                    # the files between the launcher and the workers
	security-svc/observe                           # random bytes, between gather and reconcile
	security-svc/initial                           # creates the default Security, at the start
	api-svc/scrape                                 # HTTP to pods, for metrics and documents
	builder-svc/observe                            # asks the registry between gather and reconcile
	builder-svc/registry/{session,client,append,ecr} # HTTP to the registry, and to Amazon for a token
)
# The watcher has another shape than a service: only these files of it decide.
watcher_files='collections|compare|graph|index|jobs|key_check|lease|message|outages|requeue|roots|schedule|strays|upgrade'

# A few pure files may use further symbols. Other pure code cannot call the functions in impure_exports.
exceptions=(
	lib/base/clock:{clock_gettime,getrandom}      # in clock_real
	gateway/core/contract/load:file_read          # in contract_load_file
	lib/x509/make:{time,RAND_bytes}               # the time in cert_make, and serial numbers
	lib/json/build:{stderr,fprintf}               # the last message before an abort
	gateway/core/{auth/apikey,auth/jwt/token_cache,limit/throttle}:RAND_bytes # IDs, and the secrets of hash tables
)
impure_exports='clock_real|contract_load_file|cert_make'

# Regular expressions for the functions of other libraries that work only on memory.
foreign=(
	'mem(r?chr|cmp|p?cpy|mem|move|set)|st[rp]cpy|v?snprintf|basename|fnmatch|inet_(pton|ntop)|(hton|ntoh)[ls]|atoll'
	'str(r?chr|chrnul|n?cmp|n?casecmp|n?len|c?spn|pbrk|sep|str|casestr|tou?ll?|tod)|to(lower|upper)|__ctype_.*_loc'
	'malloc|calloc|realloc|reallocarray|free|abort|__errno_location|qsort(_r)?|bsearch|t(search|find|destroy)'
	'log|pow|floor|ceil|fabs|fmax|trunc|l?round|timegm|gmtime_r|str[fp]time'
	'_GLOBAL_OFFSET_TABLE_|__stack_chk_(fail|guard)|__u?(mod|div)ti3|__popcountdi2|__aarch64_.*|__(asan|ubsan|tsan|sanitizer)_.*'
	'(protobuf_c|apim__v1|cJSON|yaml|XML|pcre2|luaL?)_.*|luaopen_(base|math|string|table)|(de|in)flate.*|adler32_z'
	'(ASN1|BN|CRYPTO|ECDSA|ERR|EVP|OSSL_PARAM|X509|X509V3|d2i|i2d)_.*|PEM_(read|write)_bio.*|HMAC|OPENSSL_cleanse'
	'GENERAL_NAMES?_.*|OPENSSL_sk_(num|value|new_null|push|shift|pop_free)'
	'BIO_(new|new_mem_buf|s_mem|ctrl|free)'
)
foreign_io='[Ff]ile|_fp$|^X509.*_load_' # the members of those families that use files

pure_files() {
	find "${libraries[@]}" "$@" -name '*.c' ! -name main.c | sed 's/\.c$//' |
		grep -vxFf <(printf '%s\n' "${effects[@]}") | grep -vP "^watcher/(?!($watcher_files)$)" | sort
}

mapfile -t files < <(pure_files "$@")
cd "$build/obj"
printf '%s.o\n' "${files[@]}" | xargs nm --extern-only --print-file-name --portability |
	awk -v foreign="^($(IFS='|' && echo "${foreign[*]}"))$" -v foreign_io="$foreign_io" \
		-v impure_exports="^($impure_exports)$" -v exceptions=" ${exceptions[*]} " '
	$3 != "U" && $2 !~ impure_exports { is_pure[$2] }
	$3 == "U" {
		sub(/\.o:$/, "", $1)
		if ($2 ~ /^__.*_chk$|^__isoc/) # the C library has several names for some functions
			gsub(/^__(isoc[0-9]+_)?|_chk$/, "", $2)
		file[++n] = $1
		symbol[n] = $2
	}
	END {
		for (i = 1; i <= n; i++) {
			name = symbol[i]
			if (name in is_pure || (name ~ foreign && name !~ foreign_io) || index(exceptions, " " file[i] ":" name " "))
				continue
			print file[i] ".c uses " name ", which is not known to be pure: move the call, or see hack/pure.sh"
			has_failed = 1
		}
		exit has_failed
	}' >&2
