# A patch for StatefulSet nats. The chart applies it, too.
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: nats, namespace: wso2-system}
spec:
  replicas: 3
  # Clients reconnect before the next server stops.
  minReadySeconds: 20
  template:
    spec:
      # One server on a node. GKE Autopilot allows anti-affinity only to larger pods.
      topologySpreadConstraints:
        - maxSkew: 1
          minDomains: 3
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: DoNotSchedule
          labelSelector:
            matchLabels: {app.kubernetes.io/name: nats}
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {app.kubernetes.io/name: nats}
        - $patch: replace
      initContainers:
        - name: credentials
        - name: prepare
          env: [{name: BUS_REPLICAS, value: "3"}, {name: STORE_DIR, value: /data/cluster}]
      containers:
        - name: nats
          args: [--config, /etc/nats/cluster.conf]
          # It is not ready while it catches up.
          startupProbe:
            httpGet: {path: /readyz, port: 8080}
            periodSeconds: 2
            failureThreshold: 150
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
            - name: ROUTE_PASSWORD
              valueFrom:
                secretKeyRef: {name: apim-bus-credentials, key: route}
            - {name: ROUTE_0, value: '"nats://route:$(ROUTE_PASSWORD)@nats-0.nats-headless:6222"'}
            - {name: ROUTE_1, value: '"nats://route:$(ROUTE_PASSWORD)@nats-1.nats-headless:6222"'}
            - {name: ROUTE_2, value: '"nats://route:$(ROUTE_PASSWORD)@nats-2.nats-headless:6222"'}
        - name: bus-access
          env: [{name: BUS_REPLICAS, value: "3"}, {name: STORE_DIR, value: /data/cluster}]
