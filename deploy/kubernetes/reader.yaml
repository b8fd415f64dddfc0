# The account for volumes.readerKubeconfig. It may do nothing until a RoleBinding gives it this role in a namespace.
apiVersion: v1
kind: Namespace
metadata: {name: dr-system}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: dr-reader, namespace: dr-system}
---
apiVersion: v1
kind: Secret
metadata:
  name: dr-reader
  namespace: dr-system
  annotations: {kubernetes.io/service-account.name: dr-reader}
type: kubernetes.io/service-account-token
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: dr-reader}
rules:
  - {apiGroups: [""], resources: [pods], verbs: [create, get, delete]}
  - {apiGroups: [""], resources: [events], verbs: [list]}
