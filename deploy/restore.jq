# The filters of restore.sh. Those under "requests" take {saved, live}, and return the object to send, if any.

def key: "\(.apiVersion)/\(.kind)/\(.metadata.namespace // "")/\(.metadata.name)";
def by_key: map((.items // [.])[] | {key: key, value: .}) | from_entries;

# ---- the backup ----

def home: if .kind == "Namespace" then .metadata.name else .metadata.namespace end;
def is_chosen: $ARGS.positional == [] or IN($ARGS.positional[]);

# The service that writes the object's status, or null.
def controller:
	{API: "api-svc", SharedGateway: "api-svc", Security: "security-svc", RateLimiting: "ratelimit-svc", TargetEndpoint: "endpoint-svc"}[.kind];
def is_reconciled: controller != null;

def saved_items:
	.restore.details as $details | .items[] | $details[key] as $more
	| .metadata += ($more | {uid, managedFields}) | .status = $more.status;

def is_claim: .metadata | .namespace == "wso2-system" and .labels["apim.wso2.com/holder"];
def claim_label: "apim.wso2.com/" + (.metadata.name | sub("-[a-z]+$"; ""));

# Tests whether another API has the claim's path, or another namespace has a path above or below it.
def overlaps(others):
	def is_below($other): .path | startswith($other.path + "/");
	. as $own | any(others | select(.kind == $own.kind and .host == $own.host); . as $other
		| if .namespace == $own.namespace then .path == $own.path and .api != $own.api
		else .path == $own.path or is_below($own) or ($own | is_below($other)) end);

# Returns the children of these owners, and the ownerless objects of their namespaces, but no route for a lost claim.
def generated_for($owners; $lost_claims):
	INDEX($owners[].metadata | .uid, .namespace; .) as $wanted
	| .restore.generated[]?
	| select($wanted[.metadata | .ownerReferences[0].uid // .namespace])
	| select(any(.metadata.labels[$lost_claims[] | claim_label]; . != null) | not);

def has_credentials: .kind == "Secret" and (.metadata.name | test("-credentials-|(-security|\\.access-[0-9]+)$"));

def with_new_uids($owners):
	.metadata.namespace as $namespace | select(.metadata.ownerReferences)
	| .metadata.ownerReferences |= map(.uid = $owners[{apiVersion, kind, metadata: {name, namespace: $namespace}} | key].metadata.uid | select(.uid));

# Lets `helm install` adopt the object, if Helm made the installation.
def join_helm_release($items):
	($items | map(.metadata | select(.namespace == "wso2-system" and .name == "controller-config"))[0].annotations // {}
		| with_entries(select(.key | startswith("meta.helm.sh/")))) as $release
	| if $release == {} then . else .metadata.annotations += $release | .metadata.labels["app.kubernetes.io/managed-by"] = "Helm" end;

def manifest: del(.status, (.metadata | .uid, .managedFields, .ownerReferences, .deletionTimestamp, .deletionGracePeriodSeconds));

# Removes what the former cluster allocated, and the generation of the former owner.
def orphan:
	del(.metadata | .finalizers, .annotations["apim.wso2.com/generation"])
	| if .apiVersion == "v1" and .kind == "Service" and .spec.clusterIP != "None"
	then del(.spec | .clusterIP, .clusterIPs, .healthCheckNodePort, .ports[].nodePort) else . end;

# Returns a line about the address that a saved Service's load balancer had, according to the status of its owner.
def former_address_line($owners):
	select(.kind == "Service" and .spec.type == "LoadBalancer") | .metadata as {$name, $namespace, $ownerReferences}
	| $owners[] | select(.metadata.uid == $ownerReferences[0].uid) | .status.children[]?
	| select(.kind == "Service" and .name == $name).state // empty | select(. != "") | split(",") as [$address]
	| "Service \($namespace)/\($name) had the address \(.), and may get another; update your DNS records"
	+ if $address | test("^[0-9.]+$|:")
	then ", or ask for it again: kubectl patch service \($name) -n \($namespace) -p '\({spec: {loadBalancerIP: $address}})'"
	else ", because a load balancer's host name cannot be requested" end;

# ---- field managers ----

def is_by_restore: .manager == "apim-restore";
def is_unfinished: any(.metadata.managedFields[]?; is_by_restore and .subresource == null) and .metadata.ownerReferences == null;

# Gives the fields that restore.sh wrote to another manager, as if it had applied them. With null, they belong to nobody.
def hand_over($manager):
	def is_merged: is_by_restore or (.manager == $manager and .operation == "Apply");
	map(select(is_merged | not))
	+ (map(select($manager and is_merged)) | if . == [] then . else [reduce .[] as $entry ({}; . * $entry) | .manager = $manager | .operation = "Apply"] end);

# Returns the manager of an object whose backup names none, or null for the objects of users.
def presumed_manager:
	(.metadata.labels["app.kubernetes.io/managed-by"] // "") as $tool
	| if $tool == "Helm" then "helm"
	elif $tool | endswith("-svc") then $tool
	elif .metadata.namespace == "wso2" and (.kind + "/" + .metadata.name | test("^Portal|/portal-|/wso2apim-(keys|tokens)$")) then "portal-svc"
	else null end;

# Without any entry, the next apply would give all fields to a manager named before-first-apply.
def placeholder_entry:
	{manager: "apim-restored", operation: "Update", apiVersion, fieldsType: "FieldsV1",
		fieldsV1: {"f:metadata": {"f:labels": {"f:apim.wso2.com/restored": {}}}}};

# ---- requests ----

def last_applied: .metadata.annotations["kubectl.kubernetes.io/last-applied-configuration"];

# Drops a request that changes nothing. kubectl create and replace would rewrite last_applied, so a patch restores it later.
def changes(request):
	.live as $live | request | select(. != $live) | del(last_applied);

def last_applied_patch:
	(.saved | last_applied) as $text | select($text and $text != (.live | last_applied))
	| .saved | {apiVersion, kind, metadata: (.metadata | {name, namespace})} | last_applied = $text;

# An existing namespace keeps what its administrator has added.
def replacement:
	(.saved | manifest) as $saved
	| if $saved.kind == "Namespace" then .live * $saved
	else $saved + (.live | with_entries(select(.key == "status")))
		+ {metadata: ((.live.metadata | del(.labels, .annotations)) + $saved.metadata)} end;

def with_managers:
	def entries(condition): .metadata.managedFields // [] | map(select(condition));
	.saved as $saved | .live // empty
	| (($saved | entries(.subresource != "status") | select(. != [])) // (entries(.subresource != "status") | hand_over($saved | presumed_manager))) as $main
	| .metadata.managedFields = (if $main == [] then [placeholder_entry] else $main end)
		+ (entries(.subresource == "status") | hand_over($saved | controller));

# Restores what the operator remembers, such as earlier images, but not its verdicts: those must be true of this cluster.
# A running operator may already have written a status, and reconciles again if observedGeneration is missing.
def with_status:
	def union($saved; list; identity):
		[list[]? | identity] as $known | ((list // []) + [$saved | list[]? | select(identity | IN($known[]) | not)]) as $all
		| if $all == [] then . else list = $all end;
	select(.live and .saved.status)
	| (.saved.status | del(.conditions, .problem, .problemReason, .requeue, .dependencies, .observedLabels)
		| .children[]? += {version: "", state: "", applied: ""}) as $saved
	| .live | .status |= ($saved + . | del(.observedGeneration)
		| union($saved; .history; .digest) | union($saved; .children; [.kind, .name]) | union($saved; .boundSchemes; .));

# Somebody else's object may have taken the name, so the labels must match.
def with_owner:
	def owner_labels: .metadata.labels | [.["apim.wso2.com/owner", "apim.wso2.com/owner-kind"]];
	.saved as $saved | .live | select(. and .metadata.ownerReferences == null and owner_labels == ($saved | owner_labels))
	| .metadata.ownerReferences = $saved.metadata.ownerReferences | del(.metadata.annotations["apim.wso2.com/generation"]);
