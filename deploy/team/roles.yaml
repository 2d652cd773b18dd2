# Roles for the people of a team (docs/security.md): kubectl apply -n TEAM -f deploy/team/roles.yaml
# Bind one with: kubectl create rolebinding authors -n TEAM --role=apim-author --group=GROUP

# Beside Kubernetes' role view.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: apim-reader}
rules:
  - apiGroups: [wso2.com]
    resources: [apis, targetendpoints, securities, ratelimitings, sharedgateways]
    verbs: [get, list, watch]
---
# Publishes APIs, and reads no Secret. Enough for apictl add, update, wait, promote and rollback.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: apim-author}
rules:
  - apiGroups: [wso2.com]
    resources: [targetendpoints, securities, ratelimitings, sharedgateways]
    verbs: [get, list, watch]
  - apiGroups: [wso2.com]
    resources: [apis]
    verbs: [get, list, watch, create, update, patch, delete]
  - apiGroups: [""]
    resources: [configmaps]
    verbs: [get, list, watch, create, update, patch, delete]
  - apiGroups: [""]
    resources: [services]
    verbs: [get]
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    verbs: [list]
  - apiGroups: [apps]
    resources: [deployments]
    verbs: [get]
  - apiGroups: [networking.k8s.io]
    resources: [ingresses]
    verbs: [get]
---
# Beside Kubernetes' role edit or admin: a Security can send the namespace's Secrets to a URL.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: apim-owner}
rules:
  - apiGroups: [wso2.com]
    resources: [apis, targetendpoints, securities, ratelimitings, sharedgateways]
    verbs: [get, list, watch, create, update, patch, delete]
