# What the account may get and list: the output of `dr-service rbac` for Kubernetes 1.20 and 1.34.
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
- apiGroups: [admissionregistration.k8s.io]
  resources: [mutatingwebhookconfigurations, validatingadmissionpolicies, validatingadmissionpolicybindings, validatingwebhookconfigurations]
- apiGroups: [apiextensions.k8s.io]
  resources: [customresourcedefinitions]
- apiGroups: [apiregistration.k8s.io]
  resources: [apiservices]
- apiGroups: [apps]
  resources: [daemonsets, deployments, replicasets, statefulsets]
- apiGroups: [autoscaling]
  resources: [horizontalpodautoscalers]
- apiGroups: [batch]
  resources: [cronjobs, jobs]
- apiGroups: [coordination.k8s.io]
  resources: [leases]
- apiGroups: [discovery.k8s.io]
  resources: [endpointslices]
- apiGroups: [flowcontrol.apiserver.k8s.io]
  resources: [flowschemas, prioritylevelconfigurations]
- apiGroups: [networking.k8s.io]
  resources: [ingressclasses, ingresses, networkpolicies, servicecidrs]
- apiGroups: [node.k8s.io]
  resources: [runtimeclasses]
- apiGroups: [policy]
  resources: [poddisruptionbudgets, podsecuritypolicies]
- apiGroups: [rbac.authorization.k8s.io]
  resources: [clusterrolebindings, clusterroles, rolebindings, roles]
- apiGroups: [resource.k8s.io]
  resources: [deviceclasses, resourceclaims, resourceclaimtemplates]
- apiGroups: [scheduling.k8s.io]
  resources: [priorityclasses]
- apiGroups: [storage.k8s.io]
  resources: [csidrivers, storageclasses, volumeattributesclasses]
