# Alert rules for Prometheus. They need the labels that pod-monitors.yaml sets.
groups:
  - name: apim-gateways
    rules:
      - alert: ApiGatewayDown
        # Prometheus has no target for a pod without a node, so the watcher also reports gateways without an available pod.
        # The range bridges the moments in which a crashing pod runs.
        expr: |
          max_over_time((
            max by (namespace, gateway) (up{job="apim-gateways"}) == 0
            or max by (namespace, gateway) (label_join(label_join(apim_watcher_gateway_down, "namespace", "", "object_namespace"), "gateway", "", "name"))
          )[90s:15s])
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: No pod of gateway {{ $labels.namespace }}/{{ $labels.gateway }} works, or Prometheus cannot reach it.
          description: Read column PROBLEM of kubectl get apis,sharedgateways -n {{ $labels.namespace }}, and run kubectl describe pods -n {{ $labels.namespace }} -l app={{ $labels.gateway }}.
      - alert: ApiIssuerDown
        # A gateway fetches the keys every five minutes, and more often after a failure.
        expr: max by (namespace, gateway, member) (gateway_issuer_keys_error)
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: API {{ $labels.namespace }}/{{ or $labels.member $labels.gateway }} cannot fetch the keys of a token issuer, so new pods cannot verify its tokens.
          description: Find the issuer and the cause in kubectl logs -n {{ $labels.namespace }} -l app={{ $labels.gateway }}.
      - alert: ApiErrors
        expr: |
          sum by (namespace, gateway, member) (rate(gateway_requests_total{status="5xx"}[5m]))
            / sum by (namespace, gateway, member) (rate(gateway_requests_total[5m])) > 0.05
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: API {{ $labels.namespace }}/{{ or $labels.member $labels.gateway }} fails more than 5% of its calls.
          description: Read the keys fault and upstream_ms in kubectl logs -n {{ $labels.namespace }} -l app={{ $labels.gateway }}.
      - alert: ApiSlow
        expr: |
          histogram_quantile(0.95, sum by (namespace, gateway, member, le) (rate(gateway_request_duration_seconds_bucket[5m]))) > 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: API {{ $labels.namespace }}/{{ or $labels.member $labels.gateway }} takes more than a second for 5% of its calls.
          description: Compare ms with upstream_ms in kubectl logs -n {{ $labels.namespace }} -l app={{ $labels.gateway }}. If they are close, the backend is slow.
      - alert: ApiRefusesCalls
        expr: |
          sum by (namespace, gateway, member) (rate(gateway_requests_total{status="4xx"}[5m]))
            / sum by (namespace, gateway, member) (rate(gateway_requests_total[5m])) > 0.5
          and sum by (namespace, gateway, member) (rate(gateway_requests_total[5m])) > 0.1
          # A shared gateway's series without a member count the calls that match no API.
          unless count by (namespace, gateway) (gateway_member_info)
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: API {{ $labels.namespace }}/{{ or $labels.member $labels.gateway }} refuses more than half of its calls.
          description: Read the key reason in kubectl logs -n {{ $labels.namespace }} -l app={{ $labels.gateway }}.
      - alert: ApiBackendDown
        expr: |
          sum by (namespace, gateway, member) (rate(gateway_upstream_errors_total[5m]))
            / sum by (namespace, gateway, member) (rate(gateway_requests_total[5m])) > 0.5
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: API {{ $labels.namespace }}/{{ or $labels.member $labels.gateway }} gets no response from its backend.
          description: Check the backend's pods, and condition BackendsReady in kubectl describe api -n {{ $labels.namespace }} {{ or $labels.member $labels.gateway }}.
      - alert: ApiOneBackendDown
        expr: |
          sum by (namespace, gateway, member, backend) (rate(gateway_backend_requests_total{status="error"}[5m]))
            / sum by (namespace, gateway, member, backend) (rate(gateway_backend_requests_total[5m])) > 0.9
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: API {{ $labels.namespace }}/{{ or $labels.member $labels.gateway }} gets no response from {{ $labels.backend }}.
          description: Mend that backend, or give it weight 0 in spec.backends.
      - alert: ApiOverloaded
        expr: sum by (namespace, gateway) (rate(gateway_shed_total{action=~"refused|ended"}[5m])) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: API {{ $labels.namespace }}/{{ $labels.gateway }} sheds calls because too many are open.
          description: Find the reason overloaded in kubectl logs -n {{ $labels.namespace }} -l app={{ $labels.gateway }}. Repair that operation's backend if it hangs, or raise the replicas or the memory limit.
      - alert: ApiQuotaStoreFull
        expr: |
          max by (namespace, gateway, member) (gateway_quota_store_full) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The bus has no room for some quota counts of API {{ $labels.namespace }}/{{ or $labels.member $labels.gateway }}. They end with its pods.
          description: The lines of gateway-quotas in kubectl logs -n {{ $labels.namespace }} -l app={{ $labels.gateway }} name the limit.
      - alert: ApiQuotaStoreDown
        expr: |
          min by (namespace, gateway, member) (gateway_quota_store_up unless gateway_quota_store_full == 1) == 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: API {{ $labels.namespace }}/{{ or $labels.member $labels.gateway }} cannot store its quota counts. They end with its pods.
          description: The lines of gateway-quotas in kubectl logs -n {{ $labels.namespace }} -l app={{ $labels.gateway }} name the cause.
      - alert: ApiLiveListOld
        expr: |
          max by (namespace, gateway) (gateway_portal_list_age_seconds) > 60
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: Gateway {{ $labels.namespace }}/{{ $labels.gateway }} gets no live list from the portal, so revocations do not reach it.
          description: Check the portal with kubectl get pods -n wso2, and find the cause in kubectl logs -n {{ $labels.namespace }} -l app={{ $labels.gateway }}.
  - name: apim-operator
    rules:
      - alert: ApimCertificateExpires
        expr: |
          max(apim_watcher_certificates_expiring) > 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: A certificate of an API, a Security or the bus expires soon.
          description: Renew the certificate that condition CertificatesValid names in kubectl describe apis,sharedgateways,securities -A.
      - alert: ApimObjectFailing
        expr: |
          max by (kind, namespace, name) (label_join(apim_watcher_object_failing, "namespace", "", "object_namespace"))
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The {{ $labels.kind }} {{ $labels.namespace }}/{{ $labels.name }} has a problem.
          description: Read its conditions in kubectl describe {{ $labels.kind | toLower }} -n {{ $labels.namespace }} {{ $labels.name }}.
      - alert: ApimObjectStalled
        expr: |
          max(apim_watcher_problems - apim_watcher_notices) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: An API or another object of the operator has a problem.
          description: Read column PROBLEM of kubectl get apis,sharedgateways,securities,ratelimitings,targetendpoints -A.
      - alert: ApimPolicyNotApplied
        expr: |
          max(apim_watcher_policy_not_applied) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: A gateway does not serve the present version of an APIPolicy.
          description: Find the API in column PROBLEM of kubectl get apis -A, and read its condition PolicyApplied.
      - alert: ApimAccessNotEnforced
        expr: |
          max(apim_watcher_access_not_enforced) > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: A gateway does not enforce a rule of access.
          description: Read condition AccessEnforced in kubectl describe apis,sharedgateways -A.
      - alert: ApimImageWithoutDocuments
        expr: |
          max(apim_watcher_images_without_documents) > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: The image of an API has no documents. Its old pods keep serving, and may miss revocations and policies.
          description: Find the API in column PROBLEM of kubectl get apis -A. Correct it if it is invalid, and otherwise promote an image that this operator has built, or end the rollback.
      - alert: ApimStoreNearlyFull
        # Daily statistics use all the room that they have, and then only reach back less far.
        expr: |
          max by (store, object) (apim_store_used_ratio{store!="statistics"}) >= 0.8
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: The store {{ $labels.store }}{{ with $labels.object }} of {{ . }}{{ end }} is {{ $value | humanizePercentage }} full.
          description: docs/reference/limits.md explains what happens when it is full, and how to make room.
      - alert: ApimQueueLong
        expr: |
          max by (component) (workqueue_depth{job="apim-operator"}) > 100
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: More than 100 objects wait for {{ $labels.component }}.
          description: Look for failed reconciles in its log. If there are none, add a replica.
      - alert: ApimBusDown
        expr: |
          count(apim_reconcile_total{job="apim-operator"}) unless count(workqueue_depth{job="apim-operator"})
        for: 3m
        labels: {severity: critical}
        annotations:
          summary: No service can read its queue on the bus. Calls pass, but edits wait.
          description: Run kubectl describe pods -n wso2-system -l app.kubernetes.io/name=nats.
      - alert: ApimBusCannotWrite
        # The range bridges the time from a restart of the server to its next failed write.
        expr: |
          min by (pod) (min_over_time(apim_bus_server_healthy[2m])) == 0
          or min by (pod) (apim_bus_volume_free_bytes) < 1024 * 1024
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: The bus server {{ $labels.pod }} cannot store messages.
          description: Read kubectl logs -n wso2-system {{ $labels.pod }} -c nats. If its volume is full, enlarge the volume.
      - alert: ApimBusLacksCopy
        # Each server lists all three, so that the alert can name a pod that does not run.
        expr: |
          max by (pod) (label_join(max by (server) (apim_bus_server_expected), "pod", "", "server"))
          unless on (pod) apim_bus_server_healthy == 1
          unless on () sum(apim_bus_server_healthy) >= 3
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The bus server {{ $labels.pod }} has no current copy of the streams. The bus needs two of its three servers.
          description: Run kubectl describe pod -n wso2-system {{ $labels.pod }}, and do not drain the nodes of the other servers.
      - alert: ApimServiceDown
        expr: |
          absent(apim_watcher_leader{job="apim-operator"} == 1)
          or max by (component) (up{job="apim-operator", component!="watcher"}) == 0
          or label_replace(max(apim_watcher_portal_down) == 1, "component", "portal-svc", "", "")
          or absent(up{job="apim-operator", component="api-svc"})
          or absent(up{job="apim-operator", component="builder-svc"})
          or absent(up{job="apim-operator", component="endpoint-svc"})
          or absent(up{job="apim-operator", component="ratelimit-svc"})
          or absent(up{job="apim-operator", component="security-svc"})
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: No pod of {{ or $labels.component "watcher" }} works, or Prometheus cannot reach it.
          description: Run kubectl get pods -n {{ if eq $labels.component "portal-svc" }}wso2{{ else }}wso2-system{{ end }}. Prometheus' namespace needs the label apim.wso2.com/monitoring=true.
