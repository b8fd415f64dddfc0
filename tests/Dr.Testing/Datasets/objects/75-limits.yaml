apiVersion: v1
kind: LimitRange
metadata: {name: sizes, namespace: shop-data}
spec:
  limits:
  - {type: Container, default: {cpu: 500m, memory: 256Mi}, defaultRequest: {cpu: 100m, memory: 64Mi}, max: {cpu: "2"}, min: {cpu: 10m}, maxLimitRequestRatio: {cpu: "10"}}
  - {type: PersistentVolumeClaim, max: {storage: 500Gi}, min: {storage: 1Gi}}
---
# less than the workloads of its namespace need: if it is restored first, it blocks them
apiVersion: v1
kind: ResourceQuota
metadata: {name: tight, namespace: shop-data}
spec: {hard: {pods: "40", requests.cpu: "20", requests.memory: 40Gi, persistentvolumeclaims: "10", count/cronjobs.batch: "3", services.nodeports: "0"}}
---
apiVersion: v1
kind: ResourceQuota
metadata: {name: scoped, namespace: shop}
spec:
  hard: {pods: "4"}
  scopes: [NotTerminating, BestEffort]
---
apiVersion: coordination.k8s.io/v1
kind: Lease
metadata: {name: shop-leader, namespace: shop}
spec: {holderIdentity: web-0, leaseDurationSeconds: 15, leaseTransitions: 3}
