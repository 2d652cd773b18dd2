# Decides which objects restore.sh creates, replaces and keeps. $ARGS.positional has the chosen namespaces.
include "restore";

def title: "\(.kind) \([.metadata | .namespace // empty, .name] | join("/"))";

# ---- the objects of the chosen namespaces ----

def applies_to($namespace):
	def matches: any(.[]; sub("\\*"; ".*") as $pattern | $namespace | test("^\($pattern)$"));
	.spec | (.namespaces // ["*"] | matches) and (.exceptNamespaces // [] | matches | not);

def is_admission_policy: .kind | startswith("ValidatingAdmissionPolicy");

def is_wanted:
	(home | is_chosen)
	or (.kind == "APIPolicy" and any(applies_to($ARGS.positional[]); .))
	or (is_admission_policy and ("wso2-system" | is_chosen));

# ---- Secrets and ConfigMaps that are in use ----

# Returns the keys of those that the object names. Its status adds those that its documents and policies name.
def references:
	.metadata.namespace as $namespace
	| def keys_of($kind): .. | strings | "v1/\($kind)/\($namespace)/\(.)";
	(.spec | .project, (.definition | .configmapName, .swaggerConfigmapNames, .overlays, .hooks) | keys_of("ConfigMap")),
	(.spec | .tlsSecretName, .backendSecrets, .definition.endpointCertificates, (., .securityConfig[]? | .certificate, .credentials) | keys_of("Secret")),
	(.status.dependencies[]? | "v1/\(.kind)/\(.namespace // $namespace)/\(.name)");

# The operator and the portal know their own objects by name.
def is_of_installation:
	.metadata | (.namespace | IN("wso2-system", "wso2"))
	and ((.labels["app.kubernetes.io/part-of"] | IN("apim-operator", "apim.wso2.com"))
		or (.name | test("^(apim-|portal|wso2|claim-|docker-)|^(analytics|bus|controller)-config$|-configs$")));

# ---- the plan ----

# Ignores what only the live object has in its metadata, because other controllers add labels and annotations.
def differs:
	def contents: del(.metadata, .status, .spec.override, .spec.updateTimeStamp);
	def marks: del(last_applied).metadata | {labels: (.labels // {}), annotations: (.annotations // {})};
	(.saved | contents) != (.live | contents) or (.live | marks) * (.saved | marks) != (.live | marks);

# Istio and OpenShift put their own CA into every namespace.
def is_of_cluster: .kind == "ConfigMap" and (.metadata.name | IN("istio-ca-root-cert", "openshift-service-ca.crt"));

def is_replaceable($references):
	if .kind == "NetworkPolicy" or is_admission_policy or is_of_cluster then false
	elif $ARGS.positional == [] then true
	elif .kind | IN("Secret", "ConfigMap") then $references[key] or is_of_installation
	else .kind != "APIPolicy" end;

# The portal revokes access by deleting its records, such as an application or a person's tokens, and that looks like an accident.
def is_portal_record:
	.metadata.namespace == "wso2" and ((.kind | startswith("Portal")) or .metadata.labels["app.kubernetes.io/part-of"] == "apim.wso2.com");

# Tests an array of {saved, live} for a record of the portal that exists, other than those of an interrupted restore.
def portal_has_data: any(.[].live // empty; is_portal_record and (is_unfinished | not));

def references_index: INDEX(.[].saved | select(.apiVersion | startswith("wso2.com/")) | references; .);

# A running operator and portal write these objects from others, so a difference is nobody's decision.
def is_derived:
	.metadata | if .namespace == "wso2-system" then .name | IN("operator-status", "portal")
	elif .namespace == "wso2" then .name | test("^portal-(identity|status)-")
	else .labels["app.kubernetes.io/managed-by"] | IN("api-svc", "builder-svc", "ratelimit-svc") end;

# The operator updates the record of a claim when its holder returns, so only another holder is a change.
def has_changed:
	def holder: .data | [.namespace, .api];
	if .saved | is_claim then (.saved | holder) != (.live | holder) else (.saved | is_derived | not) and differs end;

# Returns a line for each object of an array of {saved, live} whose restore would undo a change.
def conflicts:
	references_index as $references | portal_has_data as $portal_has_data
	| .[] | if .live then select((.saved | is_replaceable($references)) and has_changed).saved | title
	else .saved | select($portal_has_data and is_portal_record and (is_derived | not)) | "\(title), which the portal may have deleted on purpose" end;

# Adds `action` to each {saved, live} of an array. "finish" restores only an object's field managers, status and children, which an
# interrupted restore may have left out.
def plan($is_missing_only; $is_replacing):
	references_index as $references
	| ($is_missing_only and portal_has_data) as $skips_portal_records
	| .[] | .action = (
		if .live == null then (if $skips_portal_records and (.saved | is_portal_record) then "skip" else "create" end)
		elif ($is_missing_only | not) and (.saved | is_replaceable($references)) then (if $is_replacing then "replace" else "finish" end)
		elif (.live | is_unfinished) and (differs | not) then "finish"
		else "keep" end);

def plan_line:
	if .action == "skip" then "skip \(.saved | title), which the portal may have deleted on purpose"
	elif .action == "create" or (.action == "replace" and replacement != .live) then "\(.action) \(.saved | title)"
	elif .action == "keep" and differs then "keep \(.saved | title), which differs from the backup"
	else empty end;
