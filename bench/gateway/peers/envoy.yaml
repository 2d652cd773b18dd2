# The gateway's job by Envoy: jwt_authn with a cache that holds all tokens, RBAC for the scope, token buckets for the operation, the
# application and the subscription, one JSON line for each request.
admin: {address: {socket_address: {address: 127.0.0.1, port_value: @ADMIN@}}}
static_resources:
  listeners:
  - name: gateway
    address: {socket_address: {address: 127.0.0.1, port_value: @PORT@}}
    filter_chains:
    - filters: &filters
      - name: envoy.filters.network.http_connection_manager
        typed_config:
          "@type": type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager
          stat_prefix: gateway
          use_remote_address: true
          normalize_path: true
          merge_slashes: false
          path_with_escaped_slashes_action: REJECT_REQUEST
          access_log:
          - name: envoy.access_loggers.file
            filter: {not_health_check_filter: {}}
            typed_config:
              "@type": type.googleapis.com/envoy.extensions.access_loggers.file.v3.FileAccessLog
              path: /dev/stdout
              log_format:
                json_format:
                  time: "%START_TIME%"
                  method: "%REQ(:METHOD)%"
                  path: "%REQ(X-ENVOY-ORIGINAL-PATH?:PATH)%"
                  status: "%RESPONSE_CODE%"
                  bytes: "%BYTES_SENT%"
                  ms: "%DURATION%"
                  operation: "%ROUTE_NAME%"
                  application: "%DYNAMIC_METADATA(envoy.filters.http.jwt_authn:claims:application:name)%"
                  request_id: "%REQ(X-REQUEST-ID)%"
          http_filters:
          @GUARD@- {name: addresses, typed_config: @ADDRESSES@}
          - name: envoy.filters.http.health_check
            typed_config:
              "@type": type.googleapis.com/envoy.extensions.filters.http.health_check.v3.HealthCheck
              pass_through_mode: false
              headers: [{name: ":path", string_match: {exact: /health}}]
          - name: envoy.filters.http.jwt_authn
            typed_config:
              "@type": type.googleapis.com/envoy.extensions.filters.http.jwt_authn.v3.JwtAuthentication
              providers:
                one:
                  issuer: "@ISSUER@"
                  audiences: ["@AUDIENCE@"]
                  require_expiration: true
                  clock_skew_seconds: 60
                  forward: false
                  local_jwks: {inline_string: '@JWKS@'}
                  payload_in_metadata: claims
                  @CACHE@jwt_cache_config: {jwt_cache_size: 10000, jwt_max_token_size: 16384}
              rules:
              - match: {prefix: /bench/v1/}
                requires: {provider_name: one}
          - name: envoy.filters.http.rbac
            typed_config:
              "@type": type.googleapis.com/envoy.extensions.filters.http.rbac.v3.RBAC
              rules:
                action: ALLOW
                policies:
                  scope:
                    permissions: [{any: true}]
                    principals:
                    - metadata:
                        filter: envoy.filters.http.jwt_authn
                        path: [{key: claims}, {key: scope}]
                        value: {string_match: {safe_regex: {regex: "(.* )?default( .*)?"}}}
          - name: envoy.filters.http.local_ratelimit
            typed_config:
              "@type": type.googleapis.com/envoy.extensions.filters.http.local_ratelimit.v3.LocalRateLimit
              stat_prefix: limits
          - name: envoy.filters.http.router
            typed_config:
              "@type": type.googleapis.com/envoy.extensions.filters.http.router.v3.Router
          route_config:
            request_headers_to_remove: [x-jwt-assertion]
            request_headers_to_add:
            - {header: {key: x-forwarded-host, value: "%REQ(:AUTHORITY)%"}, append_action: OVERWRITE_IF_EXISTS_OR_ADD}
            virtual_hosts:
            - name: bench
              domains: ["*"]
              routes:
              - name: get0
                match: {path_match_policy: {name: envoy.path.match.uri_template.uri_template_matcher, typed_config: {"@type": type.googleapis.com/envoy.extensions.path.match.uri_template.v3.UriTemplateMatchConfig, path_template: "/bench/v1/r0/items/{id}"}}, headers: [{name: ":method", string_match: {exact: GET}}]}
                route: {cluster: backend, regex_rewrite: {pattern: {regex: "^/bench/v1"}, substitution: ""}}
                typed_per_filter_config: {envoy.filters.http.local_ratelimit: @LIMITS 2000000000@}
              - name: few
                match: {path_match_policy: {name: envoy.path.match.uri_template.uri_template_matcher, typed_config: {"@type": type.googleapis.com/envoy.extensions.path.match.uri_template.v3.UriTemplateMatchConfig, path_template: "/bench/v1/few/items/{id}"}}, headers: [{name: ":method", string_match: {exact: GET}}]}
                route: {cluster: backend, regex_rewrite: {pattern: {regex: "^/bench/v1"}, substitution: ""}}
                typed_per_filter_config: {envoy.filters.http.local_ratelimit: @LIMITS 5@}
  - name: tls
    address: {socket_address: {address: 127.0.0.1, port_value: @TLS@}}
    filter_chains:
    - filters: *filters
      transport_socket:
        name: envoy.transport_sockets.tls
        typed_config:
          "@type": type.googleapis.com/envoy.extensions.transport_sockets.tls.v3.DownstreamTlsContext
          common_tls_context:
            alpn_protocols: [h2, http/1.1]
            tls_certificates: [{certificate_chain: {filename: "@PEM@"}, private_key: {filename: "@PEM@"}}]
  clusters:
  - name: backend
    type: STATIC
    connect_timeout: 0.5s
    circuit_breakers: {thresholds: [{max_connections: 1024, max_pending_requests: 1024, max_requests: 1024}]}
    load_assignment:
      cluster_name: backend
      endpoints: [{lb_endpoints: [{endpoint: {address: {socket_address: {address: 127.0.0.1, port_value: @BACKEND@}}}}]}]
