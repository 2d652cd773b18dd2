# Alert rules for Prometheus. They need the labels that pod-monitors.yaml sets.
groups:
  - name: apim-gateways
    rules:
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
          summary: A certificate of an API, a Security or the bus expires within 30 days.
          description: Renew the certificate that condition CertificatesValid names in kubectl describe apis,sharedgateways,securities -A.
      - alert: ApimObjectStalled
        expr: |
          max(apim_watcher_problems) > 0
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
      - alert: ApimServiceDown
        expr: |
          absent(apim_watcher_leader{job="apim-operator"} == 1)
          or max by (component) (up{job="apim-operator", component!="watcher"}) == 0
          or absent(up{job="apim-operator", component="api-svc"})
          or absent(up{job="apim-operator", component="builder-svc"})
          or absent(up{job="apim-operator", component="endpoint-svc"})
          or absent(up{job="apim-operator", component="ratelimit-svc"})
          or absent(up{job="apim-operator", component="security-svc"})
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: No pod of {{ or $labels.component "watcher" }} works, or Prometheus cannot reach it.
          description: Run kubectl get pods -n wso2-system. Prometheus' namespace needs the label apim.wso2.com/monitoring=true.
