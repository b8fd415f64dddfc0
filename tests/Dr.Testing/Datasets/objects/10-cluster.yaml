apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata: {name: shop-critical}
value: 100000
globalDefault: false
preemptionPolicy: Never
description: "orders first"
---
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata:
  name: fast
  annotations: {storageclass.kubernetes.io/is-default-class: "true"}
provisioner: csi.storage.example
parameters: {type: ssd, csi.storage.k8s.io/provisioner-secret-name: csi-login, csi.storage.k8s.io/provisioner-secret-namespace: kube-system}
reclaimPolicy: Delete
volumeBindingMode: WaitForFirstConsumer
allowVolumeExpansion: true
mountOptions: [discard, noatime]
allowedTopologies:
- matchLabelExpressions:
  - {key: topology.kubernetes.io/zone, values: [zone-a, zone-b]}
---
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: local}
provisioner: kubernetes.io/no-provisioner
volumeBindingMode: Immediate
reclaimPolicy: Retain
---
apiVersion: storage.k8s.io/v1
kind: CSIDriver
metadata: {name: csi.storage.example}
spec: {attachRequired: true, podInfoOnMount: false, volumeLifecycleModes: [Persistent, Ephemeral]}
---
apiVersion: node.k8s.io/v1
kind: RuntimeClass
metadata: {name: sandboxed}
handler: runsc
overhead: {podFixed: {memory: 64Mi, cpu: 100m}}
scheduling: {nodeSelector: {runtime: sandboxed}}
---
apiVersion: networking.k8s.io/v1
kind: IngressClass
metadata: {name: nginx}
spec:
  controller: k8s.io/ingress-nginx
  parameters: {apiGroup: shop.example, kind: Courier, name: express}
