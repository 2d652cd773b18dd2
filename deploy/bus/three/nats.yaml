# A patch for StatefulSet nats. The chart applies it, too.
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: nats, namespace: wso2-system}
spec:
  replicas: 3
  # A restarted server catches up before the next one stops.
  minReadySeconds: 20
  template:
    spec:
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {app.kubernetes.io/name: nats}
      initContainers:
        - name: credentials
        - name: prepare
          env: [{name: BUS_REPLICAS, value: "3"}, {name: STORE_DIR, value: /data/cluster}]
      containers:
        - name: nats
          args: [--config, /etc/nats/cluster.conf]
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
          env: [{name: BUS_REPLICAS, value: "3"}]
