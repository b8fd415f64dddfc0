apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: baskets.$NAME.example
  labels: {version: "$VERSION", only-in-$VERSION: present}
spec:
  group: $NAME.example
  scope: Namespaced
  names: {kind: Basket, plural: baskets}
  versions:
    - name: v1
      served: true
      storage: true
      subresources: {status: {}}
      schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: $NAME-data}
spec:
  capacity: {storage: 1Gi}
  accessModes: [ReadWriteOnce]
  storageClassName: $NAME
  persistentVolumeReclaimPolicy: Retain
  csi: {driver: disks.example, volumeHandle: $NAME-data}
---
# A claim that loses its volume binds to this empty one. It is larger, so that the first claim does not.
apiVersion: v1
kind: PersistentVolume
metadata: {name: $NAME-spare}
spec:
  capacity: {storage: 2Gi}
  accessModes: [ReadWriteOnce]
  storageClassName: $NAME
  persistentVolumeReclaimPolicy: Retain
  csi: {driver: disks.example, volumeHandle: $NAME-spare}
