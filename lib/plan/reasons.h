/* The vocabulary of conditions and reasons that users see; one list for all services. */
#ifndef LIB_PLAN_REASONS_H
#define LIB_PLAN_REASONS_H

/* Condition types. lib/plan/conditions.c has the role of each. */
#define COND_ACCEPTED "Accepted"	  /* the object itself is valid */
#define COND_RESOLVED_REFS "ResolvedRefs" /* everything it names exists and may be used */
#define COND_BUILT "Built"		  /* an image for the current content exists */
#define COND_PROGRAMMED "Programmed"	  /* workload applied, rolled out, available */
#define COND_PUBLISHED "Published"	  /* the policy is in the namespace's policy document */
#define COND_EXPOSED "Exposed"		  /* the endpoint is known */
#define COND_POLICIES_RESOLVED "PoliciesResolved"     /* every tier named exists */
#define COND_CERTIFICATES_VALID "CertificatesValid"   /* inside their validity dates */
#define COND_UNUSED_FIELDS "UnusedFields"	      /* True or absent */
#define COND_CONFIGURATION_VALID "ConfigurationValid" /* False or absent */
#define COND_DOCUMENT_WARNINGS "DocumentWarnings"     /* True or absent */
#define COND_HOSTS_SERVED "HostsServed"		      /* False or absent */
#define COND_BACKENDS_READY "BackendsReady"	      /* False or absent */
#define COND_REPLICAS_AVAILABLE "ReplicasAvailable"   /* False or absent */
#define COND_ACCESS_ENFORCED "AccessEnforced"	      /* False or absent */
#define COND_EDIT_CONFIRMED "EditConfirmed"	      /* False or absent */
#define COND_ISSUERS_USABLE "IssuersUsable"	      /* False or absent */
#define COND_KEYS_AVAILABLE "KeysAvailable"	      /* fetched keys and shared keys */
#define COND_KEY_COMPROMISED "KeyCompromised"	      /* True or absent */
#define COND_AUTOSCALER_INACTIVE "AutoscalerInactive" /* True or absent */
#define COND_BACKEND_UNAVAILABLE "BackendUnavailable" /* True or absent */
#define COND_SHARED_PLANS_AT_RISK "SharedPlansAtRisk" /* True or absent */
#define COND_BASE_PATH_NESTED "BasePathNested"	      /* True or absent */
#define COND_DEFAULT_SECURITY "DefaultSecurity"	      /* True or absent */
#define COND_ROLLED_BACK "RolledBack"		      /* True or absent */
#define COND_POLICY_APPLIED "PolicyApplied" /* absent unless an APIPolicy selects the API */
#define COND_BREAKING_CHANGES "BreakingChanges"
#define COND_DOCUMENT_FETCHED "DocumentFetched" /* only with spec.definition.fromService */
#define COND_READY "Ready"
#define COND_RECONCILING "Reconciling" /* kstatus */
#define COND_STALLED "Stalled"	       /* kstatus */

/* Accepted */
#define REASON_VALID "Valid"
#define REASON_AMBIGUOUS_DEFINITION "AmbiguousDefinition"
#define REASON_INVALID_DEFINITION "InvalidDefinition"
#define REASON_INVALID_FIELD "InvalidField"
#define REASON_UNKNOWN_TYPE "UnknownType"
#define REASON_UNKNOWN_MODE "UnknownMode"
#define REASON_INVALID_ENV "InvalidEnvironmentVariable"
/* ResolvedRefs */
#define REASON_RESOLVED "Resolved"
#define REASON_DEFINITION_NOT_FOUND "DefinitionNotFound"
#define REASON_SECURITY_NOT_FOUND "SecurityNotFound"
#define REASON_SECURITY_NOT_SET "SecurityNotSet"
#define REASON_SECURITY_NOT_READY "SecurityNotReady"
#define REASON_SECRET_NOT_FOUND "SecretNotFound"
#define REASON_INVALID_SECRET "InvalidSecret"
#define REASON_CONFIG_MAP_NOT_FOUND "ConfigMapNotFound"
#define REASON_TARGET_ENDPOINT_NOT_FOUND "TargetEndpointNotFound"
#define REASON_TARGET_ENDPOINT_INVALID "TargetEndpointInvalid"
#define REASON_SIDECAR_CONFLICT "SidecarConflict"
#define REASON_REF_NOT_PERMITTED "RefNotPermitted"
#define REASON_INVALID_API_POLICY "InvalidApiPolicy"
#define REASON_SHARED_GATEWAY_NOT_FOUND "SharedGatewayNotFound"
#define REASON_HOST_NOT_FOUND "HostNotFound"
/* DocumentFetched */
#define REASON_FETCHED "Fetched"
#define REASON_PATH_PREFIX_DROPPED "PathPrefixDropped"
#define REASON_BREAKING_RELEASE "BreakingRelease"
#define REASON_NOT_COMPARED "NotCompared"
#define REASON_INVALID_SERVICE "InvalidService"
#define REASON_SERVICE_NOT_READY "ServiceNotReady"
#define REASON_MIXED_REVISIONS "MixedRevisions"
/* PolicyApplied */
#define REASON_REPORT_ONLY "ReportOnly"
/* Built */
#define REASON_BUILD_PENDING "BuildPending"
#define REASON_BUILD_RUNNING "BuildRunning"
#define REASON_BUILD_SUCCEEDED "BuildSucceeded"
#define REASON_IMAGE_EXISTS "ImageExists"
#define REASON_IMAGE_PROVIDED "ImageProvided"
#define REASON_BUILD_FAILED "BuildFailed"
#define REASON_BUILD_DEADLINE "BuildDeadlineExceeded"
#define REASON_REGISTRY_UNAVAILABLE "RegistryUnavailable"
#define REASON_REGISTRY_DENIED "RegistryDenied"
#define REASON_REGISTRY_NOT_CONFIGURED "RegistryNotConfigured"
#define REASON_IMAGE_MISSING "ImageMissing"
#define REASON_INTERCEPTOR "InterceptorNotSupported"
/* Programmed */
#define REASON_APPLIED "Applied"
#define REASON_PROGRESSING "Progressing"
#define REASON_UNAVAILABLE "Unavailable"
#define REASON_POD_REFUSED "PodRefused"
#define REASON_TOO_FEW_REPLICAS "TooFewReplicas"
#define REASON_UNSCHEDULABLE "Unschedulable"
#define REASON_IMAGE_PULL_FAILED "ImagePullFailed"
#define REASON_PRIVATE_KEY_IS_PUBLIC "PrivateKeyIsPublic"
#define REASON_OWNER_CLAIM_MISSING "OwnerClaimMissing"
#define REASON_GATEWAY_UNREACHABLE "GatewayUnreachable"
#define REASON_FETCH_FAILED "FetchFailed"
#define REASON_SHARED_KEY_PENDING "SharedKeyPending"
#define REASON_SERVICE_NOT_FOUND "ServiceNotFound"
#define REASON_IMAGE_MISMATCH "ImageMismatch"
#define REASON_IMAGE_WITHOUT_DOCUMENTS "ImageWithoutDocuments"
#define REASON_CONTAINER_FAILED "ContainerFailed"
#define REASON_SCALED_TO_ZERO "ScaledToZero"
#define REASON_WEBHOOK_UNAVAILABLE "WebhookUnavailable"
#define REASON_RETRYING "Retrying"
#define REASON_NO_WORKLOAD "NoWorkload"
#define REASON_NOT_STARTED "NotStarted"
#define REASON_TARGET_ENDPOINT_NOT_READY "TargetEndpointNotReady"
#define REASON_SHARED_GATEWAY_NOT_READY "SharedGatewayNotReady"
#define REASON_SHARED_GATEWAY_FULL "SharedGatewayFull"
#define REASON_BASE_PATH_TAKEN "BasePathTaken"
/* Published */
#define REASON_PUBLISHED "Published"
#define REASON_NAME_CONFLICT "NameConflict"
/* Exposed */
#define REASON_ADDRESS_ASSIGNED "AddressAssigned"
#define REASON_ADDRESS_PENDING "AddressPending"
#define REASON_CLUSTER_INTERNAL "ClusterInternal"
#define REASON_ORDERED_BY_AGE "OrderedByAge"
#define REASON_BASE_PATH_CONFLICT "BasePathConflict"
#define REASON_KIND_NOT_SERVED "KindNotServed"	   /* the CRD of the mode is not installed */
#define REASON_GATEWAY_NOT_FOUND "GatewayNotFound" /* Istio's */
#define REASON_NOT_ADMITTED "NotAdmitted"	   /* no router takes the Route */
/* others */
#define REASON_POLICY_NOT_FOUND "PolicyNotFound"
#define REASON_INVALID_POLICY "InvalidPolicy"
#define REASON_PLAN_NOT_FOUND "PlanNotFound"
#define REASON_COST_NOT_MEASURED "CostNotMeasured"
#define REASON_SERVICE_CONFLICT "ServiceConflict"
#define REASON_CERT_EXPIRED "CertificateExpired"
#define REASON_CERT_NOT_YET_VALID "CertificateNotYetValid"
#define REASON_CERT_PENDING "CertificatePending"
#define REASON_CERT_EXPIRES_SOON "CertificateExpiresSoon"
#define REASON_FIELDS_IGNORED "FieldsIgnored"
#define REASON_NONE_IGNORED "NoFieldsIgnored"
#define REASON_BLOCKED "Blocked"	  /* waits for an earlier condition of the same object */
#define REASON_STILL_CALLED "StillCalled" /* Reconciling: gateways are not replaced yet */
#define REASON_VOLUMES_SYNCING "VolumesSyncing"	  /* Reconciling: pods may have old files */
#define REASON_REPLICAS_JOINING "ReplicasJoining" /* Reconciling: limits are not shared yet */
#define REASON_DRAINING "Draining"		  /* Reconciling: old pods have not stopped yet */
#define REASON_MOVING "Moving"		    /* Reconciling: the former gateway still has the API */
#define REASON_NOT_SUPPORTED "NotSupported" /* valid, but this version cannot do it */
#define REASON_INVALID_CONFIGURATION "InvalidConfiguration"
#define REASON_DEPLOYMENT_EDITED "DeploymentEdited"
#define REASON_SETTINGS_EDITED "SettingsEdited" /* an event */
#define REASON_REVISION_REFUSED "RevisionRefused"
#define REASON_DOCUMENT_TOO_LARGE "DocumentTooLarge" /* an event: for the portal */
#define REASON_NO_METRICS "NoMetrics"		     /* AutoscalerInactive */
#define REASON_NO_READY_PODS "NoReadyPods"	     /* BackendUnavailable */
#define REASON_COUNTS_ALONE "CountsAlone"	     /* SharedPlansAtRisk, as are the next two */
#define REASON_TOO_MANY_PODS "TooManyPods"
#define REASON_TOO_MANY_COUNTERS "TooManyCounters"

/* Labels and annotations on everything we make. */
#define LABEL_MANAGED_BY "app.kubernetes.io/managed-by"
#define LABEL_PART_OF "app.kubernetes.io/part-of"
#define PART_OF "apim.wso2.com"
#define LABEL_OWNER_KIND "apim.wso2.com/owner-kind" /* subject token: "api", "security", … */
#define LABEL_OWNER "apim.wso2.com/owner" /* name of the root object, in the child's namespace */
#define ANNOTATION_GENERATION "apim.wso2.com/generation"
/* On Secret <security>-security: its Security is not Ready, the content is the last that was valid.
 */
#define ANNOTATION_OUTDATED "apim.wso2.com/outdated"
#define ANNOTATION_TRACE "apim.wso2.com/traceparent"
/* On ConfigMap <api>-dockerfile: what api-svc wants built and what builder-svc made of it (both
 * JSON objects). */
#define ANNOTATION_BUILD "apim.wso2.com/build"
#define ANNOTATION_BUILD_RESULT "apim.wso2.com/build-result"

/* Kind of an entry of status.dependencies that is a variable in the service's environment, such as
 * an image. Its resourceVersion is the value. */
#define DEPENDENCY_VARIABLE "EnvironmentVariable"

#endif
