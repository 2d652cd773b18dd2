# Makes the bus reachable for subscribers outside of the cluster. See docs/how-to/manage-bus-access.md.
apiVersion: v1
kind: Service
metadata: {name: nats-external, namespace: wso2-system}
spec:
  type: LoadBalancer
  # loadBalancerSourceRanges: [192.0.2.0/24]
  selector: {app.kubernetes.io/name: nats}
  ports:
    - {name: client, port: 4222, targetPort: client, appProtocol: tcp}
---
# A load balancer hides the client's address, so this admits every source to the client port.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: nats-external, namespace: wso2-system}
spec:
  podSelector:
    matchLabels: {app.kubernetes.io/name: nats}
  ingress:
    - ports: [{port: client}]
