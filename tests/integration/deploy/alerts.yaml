# Cases for promtool test rules. Each series has one value a minute.
rule_files: [../../../deploy/monitoring/rules.yaml]
tests:
  - name: each faulty API has its alert, and the healthy one none
    interval: 1m
    input_series:
      - {series: 'gateway_requests_total{namespace="shop", gateway="healthy", status="2xx"}', values: 0+600x30}
      - {series: 'gateway_requests_total{namespace="shop", gateway="healthy", status="4xx"}', values: 0+200x30}
      - {series: 'gateway_requests_total{namespace="shop", gateway="healthy", status="5xx"}', values: 0+20x30}
      - {series: 'gateway_upstream_errors_total{namespace="shop", gateway="healthy"}', values: 0+20x30}
      - {series: 'gateway_request_duration_seconds_bucket{namespace="shop", gateway="healthy", le="1"}', values: 0+99x30}
      - {series: 'gateway_request_duration_seconds_bucket{namespace="shop", gateway="healthy", le="5"}', values: 0+100x30}
      - {series: 'gateway_request_duration_seconds_bucket{namespace="shop", gateway="healthy", le="+Inf"}', values: 0+100x30}
      - {series: 'gateway_backend_requests_total{namespace="shop", gateway="healthy", backend="a", status="error"}', values: 0+20x30}
      - {series: 'gateway_backend_requests_total{namespace="shop", gateway="healthy", backend="a", status="2xx"}', values: 0+600x30}
      - {series: 'gateway_requests_total{namespace="shop", gateway="quiet", status="4xx"}', values: 0+1x30}
      - {series: 'gateway_requests_total{namespace="shop", gateway="failing", status="2xx"}', values: 0+90x30}
      - {series: 'gateway_requests_total{namespace="shop", gateway="failing", status="5xx"}', values: 0+10x30}
      - {series: 'gateway_request_duration_seconds_bucket{namespace="shop", gateway="slow", le="1"}', values: 0+90x30}
      - {series: 'gateway_request_duration_seconds_bucket{namespace="shop", gateway="slow", le="5"}', values: 0+100x30}
      - {series: 'gateway_request_duration_seconds_bucket{namespace="shop", gateway="slow", le="+Inf"}', values: 0+100x30}
      - {series: 'gateway_requests_total{namespace="shop", gateway="refusing", status="4xx"}', values: 0+60x30}
      - {series: 'gateway_requests_total{namespace="shop", gateway="dead", status="5xx"}', values: 0+60x30}
      - {series: 'gateway_upstream_errors_total{namespace="shop", gateway="dead"}', values: 0+60x30}
      - {series: 'gateway_backend_requests_total{namespace="shop", gateway="half", backend="a", status="error"}', values: 0+12x30}
      - {series: 'gateway_backend_requests_total{namespace="shop", gateway="half", backend="b", status="2xx"}', values: 0+600x30}
      - {series: 'gateway_shed_total{namespace="shop", gateway="healthy", action="closed"}', values: 0+60x30}
      - {series: 'gateway_shed_total{namespace="shop", gateway="healthy", action="refused"}', values: 7x30}
      - {series: 'gateway_shed_total{namespace="shop", gateway="full", action="refused"}', values: 0+60x30}
      - {series: 'gateway_quota_store_up{namespace="shop", gateway="healthy"}', values: 1x30}
      - {series: 'gateway_quota_store_full{namespace="shop", gateway="healthy"}', values: 0x30}
      - {series: 'gateway_quota_store_up{namespace="shop", gateway="crowded"}', values: 0x30}
      - {series: 'gateway_quota_store_full{namespace="shop", gateway="crowded"}', values: 1x30}
      - {series: 'gateway_quota_store_up{namespace="shop", gateway="cut-off"}', values: 0x30}
      - {series: 'gateway_portal_list_age_seconds{namespace="shop", gateway="healthy"}', values: 2x30}
      - {series: 'gateway_portal_list_age_seconds{namespace="shop", gateway="cut-off"}', values: 0+60x30}
    promql_expr_test:
      - expr: count by (alertname, gateway, component) (ALERTS{alertstate="firing", gateway!=""})
        eval_time: 25m
        exp_samples:
          - {labels: '{alertname="ApiErrors", gateway="failing"}', value: 1}
          - {labels: '{alertname="ApiErrors", gateway="dead"}', value: 1}
          - {labels: '{alertname="ApiSlow", gateway="slow"}', value: 1}
          - {labels: '{alertname="ApiRefusesCalls", gateway="refusing"}', value: 1}
          - {labels: '{alertname="ApiBackendDown", gateway="dead"}', value: 1}
          - {labels: '{alertname="ApiOneBackendDown", gateway="half"}', value: 1}
          - {labels: '{alertname="ApiOverloaded", gateway="full"}', value: 1}
          - {labels: '{alertname="ApiLiveListOld", gateway="cut-off"}', value: 1}
          - {labels: '{alertname="ApiQuotaStoreFull", gateway="crowded"}', value: 1}
          - {labels: '{alertname="ApiQuotaStoreDown", gateway="cut-off"}', value: 1}
  - name: a crashing pod that runs now and then is down, unlike a gateway that restarts or keeps one pod
    interval: 1m
    input_series:
      - {series: 'up{job="apim-gateways", namespace="shop", gateway="crashing"}', values: 1 0 1 0 0 1 0 0 0 0}
      - {series: 'up{job="apim-gateways", namespace="shop", gateway="restarted"}', values: 1 0 0 1x7}
      - {series: 'up{job="apim-gateways", namespace="shop", gateway="halved", pod="a"}', values: 0x9}
      - {series: 'up{job="apim-gateways", namespace="shop", gateway="halved", pod="b"}', values: 1x9}
    promql_expr_test:
      - expr: count by (alertname, gateway) (max_over_time(ALERTS{alertstate="firing", gateway!=""}[10m]))
        eval_time: 9m
        exp_samples:
          - {labels: '{alertname="ApiGatewayDown", gateway="crashing"}', value: 1}
  - name: a busy member hides no fault of another, and unknown paths belong to no member
    interval: 1m
    input_series:
      - {series: 'gateway_member_info{namespace="shop", gateway="all", member="busy"}', values: 1x30}
      - {series: 'gateway_requests_total{namespace="shop", gateway="all", member="busy", status="2xx"}', values: 0+60000x30}
      - {series: 'gateway_requests_total{namespace="shop", gateway="all", member="failing", status="5xx"}', values: 0+60x30}
      - {series: 'gateway_requests_total{namespace="shop", gateway="all", member="refusing", status="4xx"}', values: 0+60x30}
      - {series: 'gateway_requests_total{namespace="shop", gateway="all", status="4xx"}', values: 0+60x30}
    promql_expr_test:
      - expr: count by (alertname, member) (ALERTS{alertstate="firing", gateway="all"})
        eval_time: 25m
        exp_samples:
          - {labels: '{alertname="ApiErrors", member="failing"}', value: 1}
          - {labels: '{alertname="ApiRefusesCalls", member="refusing"}', value: 1}
    alert_rule_test:
      - alertname: ApiErrors
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: critical, namespace: shop, gateway: all, member: failing}
            exp_annotations:
              summary: API shop/failing fails more than 5% of its calls.
              description: Read the keys fault and upstream_ms in kubectl logs -n shop -l app=all.
  - name: a healthy operator has no alert, also after a burst
    interval: 1m
    input_series:
      - {series: 'up{job="apim-operator", component="api-svc"}', values: 1x70}
      - {series: 'up{job="apim-operator", component="builder-svc"}', values: 1x70}
      - {series: 'up{job="apim-operator", component="endpoint-svc"}', values: 1x70}
      - {series: 'up{job="apim-operator", component="ratelimit-svc"}', values: 1x70}
      - {series: 'up{job="apim-operator", component="security-svc"}', values: 1x70}
      - {series: 'apim_watcher_leader{job="apim-operator"}', values: 1x70}
      - {series: 'apim_reconcile_total{job="apim-operator"}', values: 0+1x70}
      - {series: 'workqueue_depth{job="apim-operator", component="api-svc"}', values: 0x55 900x14}
      - {series: 'apim_watcher_problems{job="apim-operator"}', values: 0x55 3x14}
      - {series: 'apim_watcher_notices{job="apim-operator"}', values: 0x70}
      - {series: 'apim_watcher_certificates_expiring{job="apim-operator"}', values: 0x70}
      - {series: 'apim_watcher_policy_not_applied{job="apim-operator"}', values: 0x60 60x9}
      - {series: 'apim_watcher_access_not_enforced{job="apim-operator"}', values: 0x62 1x7}
      - {series: 'apim_store_used_ratio{store="bills"}', values: 0.79x70}
      - {series: 'apim_store_used_ratio{store="statistics"}', values: 1x70}
      - {series: 'workqueue_depth{job="another"}', values: 900x70}
    promql_expr_test:
      - expr: count by (alertname, gateway, component) (ALERTS{alertstate="firing"})
        eval_time: 65m
        exp_samples: []
  - name: each fault of the operator has its alert
    interval: 1m
    input_series:
      - {series: 'up{job="apim-operator", component="api-svc"}', values: 1x70}
      - {series: 'up{job="apim-operator", component="builder-svc"}', values: 0x70}
      - {series: 'up{job="apim-operator", component="endpoint-svc"}', values: 1x70}
      - {series: 'up{job="apim-operator", component="ratelimit-svc"}', values: 1x70}
      - {series: 'up{job="apim-operator", component="security-svc"}', values: 1x70}
      - {series: 'apim_watcher_leader{job="apim-operator"}', values: 1x70}
      - {series: 'apim_reconcile_total{job="apim-operator"}', values: 0+1x70}
      - {series: 'workqueue_depth{job="apim-operator", component="api-svc"}', values: 900x70}
      - {series: 'apim_watcher_problems{job="apim-operator"}', values: 1x70}
      - {series: 'apim_watcher_notices{job="apim-operator"}', values: 0x70}
      - {series: 'apim_watcher_certificates_expiring{job="apim-operator"}', values: 1x70}
      - {series: 'apim_watcher_policy_not_applied{job="apim-operator"}', values: 1x70}
      - {series: 'apim_watcher_access_not_enforced{job="apim-operator"}', values: 1x70}
      - {series: 'apim_watcher_images_without_documents{job="apim-operator"}', values: 1x70}
      - {series: 'apim_store_used_ratio{store="bills"}', values: 0.8x70}
    promql_expr_test:
      - expr: count by (alertname, gateway, component) (ALERTS{alertstate="firing"})
        eval_time: 65m
        exp_samples:
          - {labels: '{alertname="ApimCertificateExpires"}', value: 1}
          - {labels: '{alertname="ApimObjectStalled"}', value: 1}
          - {labels: '{alertname="ApimPolicyNotApplied"}', value: 1}
          - {labels: '{alertname="ApimAccessNotEnforced"}', value: 1}
          - {labels: '{alertname="ApimImageWithoutDocuments"}', value: 1}
          - {labels: '{alertname="ApimStoreNearlyFull"}', value: 1}
          - {labels: '{alertname="ApimQueueLong", component="api-svc"}', value: 1}
          - {labels: '{alertname="ApimServiceDown", component="builder-svc"}', value: 1}
  - name: without the bus, the services report no queue
    interval: 1m
    input_series:
      - {series: 'up{job="apim-operator", component="api-svc"}', values: 1x70}
      - {series: 'up{job="apim-operator", component="builder-svc"}', values: 1x70}
      - {series: 'up{job="apim-operator", component="endpoint-svc"}', values: 1x70}
      - {series: 'up{job="apim-operator", component="ratelimit-svc"}', values: 1x70}
      - {series: 'up{job="apim-operator", component="security-svc"}', values: 1x70}
      - {series: 'apim_watcher_leader{job="apim-operator"}', values: 1x70}
      - {series: 'apim_reconcile_total{job="apim-operator"}', values: 0+1x70}
      - {series: 'workqueue_depth{job="apim-operator", component="api-svc"}', values: 0x5 stale}
    promql_expr_test:
      - expr: count by (alertname, gateway, component) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="ApimBusDown"}', value: 1}
  - name: without a leader, the alert names the watcher
    alert_rule_test:
      - alertname: ApimServiceDown
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: No pod of watcher works, or Prometheus cannot reach it.
              description: Run kubectl get pods -n wso2-system. Prometheus' namespace needs the label apim.wso2.com/monitoring=true.
    interval: 1m
    input_series:
      - {series: 'up{job="apim-operator", component="api-svc"}', values: 1x70}
      - {series: 'up{job="apim-operator", component="builder-svc"}', values: 1x70}
      - {series: 'up{job="apim-operator", component="endpoint-svc"}', values: 1x70}
      - {series: 'up{job="apim-operator", component="ratelimit-svc"}', values: 1x70}
      - {series: 'up{job="apim-operator", component="security-svc"}', values: 1x70}
      - {series: 'apim_watcher_leader{job="apim-operator"}', values: 0x70}
