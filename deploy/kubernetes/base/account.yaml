# Generated from deploy/helm by eng/manifests.sh.
---
apiVersion: v1
kind: Namespace
metadata:
  name: dr-system
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: dr-export
  namespace: dr-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: dr-export
rules:
  - apiGroups: [""]
    resources:
      - configmaps
      - endpoints
      - limitranges
      - namespaces
      - persistentvolumeclaims
      - persistentvolumes
      - pods
      - podtemplates
      - replicationcontrollers
      - resourcequotas
      - serviceaccounts
      - services
    verbs: [get, list]
  - apiGroups: ["admissionregistration.k8s.io"]
    resources:
      - mutatingwebhookconfigurations
      - validatingadmissionpolicies
      - validatingadmissionpolicybindings
      - validatingwebhookconfigurations
    verbs: [get, list]
  - apiGroups: ["apiextensions.k8s.io"]
    resources:
      - customresourcedefinitions
    verbs: [get, list]
  - apiGroups: ["apiregistration.k8s.io"]
    resources:
      - apiservices
    verbs: [get, list]
  - apiGroups: ["apps"]
    resources:
      - daemonsets
      - deployments
      - replicasets
      - statefulsets
    verbs: [get, list]
  - apiGroups: ["autoscaling"]
    resources:
      - horizontalpodautoscalers
    verbs: [get, list]
  - apiGroups: ["batch"]
    resources:
      - cronjobs
      - jobs
    verbs: [get, list]
  - apiGroups: ["coordination.k8s.io"]
    resources:
      - leases
    verbs: [get, list]
  - apiGroups: ["discovery.k8s.io"]
    resources:
      - endpointslices
    verbs: [get, list]
  - apiGroups: ["flowcontrol.apiserver.k8s.io"]
    resources:
      - flowschemas
      - prioritylevelconfigurations
    verbs: [get, list]
  - apiGroups: ["networking.k8s.io"]
    resources:
      - ingressclasses
      - ingresses
      - networkpolicies
      - servicecidrs
    verbs: [get, list]
  - apiGroups: ["node.k8s.io"]
    resources:
      - runtimeclasses
    verbs: [get, list]
  - apiGroups: ["policy"]
    resources:
      - poddisruptionbudgets
      - podsecuritypolicies
    verbs: [get, list]
  - apiGroups: ["rbac.authorization.k8s.io"]
    resources:
      - clusterrolebindings
      - clusterroles
      - rolebindings
      - roles
    verbs: [get, list]
  - apiGroups: ["resource.k8s.io"]
    resources:
      - deviceclasses
      - resourceclaims
      - resourceclaimtemplates
    verbs: [get, list]
  - apiGroups: ["scheduling.k8s.io"]
    resources:
      - priorityclasses
    verbs: [get, list]
  - apiGroups: ["storage.k8s.io"]
    resources:
      - csidrivers
      - storageclasses
      - volumeattributesclasses
    verbs: [get, list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: dr-export
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: dr-export
subjects:
  - kind: ServiceAccount
    name: dr-export
    namespace: dr-system
