apiVersion: v1
kind: ConfigMap
metadata: {name: db-settings, labels: {tier: back}}
data: {version: "$VERSION", only-in-$VERSION: present}
---
apiVersion: v1
kind: Service
metadata: {name: db-peers, labels: {tier: back}}
spec:
  clusterIP: None
  selector: {app: db}
  ports: [{name: sql, port: 3306}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: db-reader, labels: {tier: back}}
rules:
  - {apiGroups: [""], resources: [configmaps], verbs: [get]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: db-readers, labels: {tier: back}}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: db-reader}
subjects:
  - {kind: ServiceAccount, name: default, namespace: $NAME}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: db-server
  labels: {tier: back, version: "$VERSION", only-in-$VERSION: present}
spec:
  serviceName: db-peers
  selector: {matchLabels: {app: db}}
  template:
    metadata: {labels: {app: db}}
    spec:
      terminationGracePeriodSeconds: 0
      containers:
        - {name: main, image: db, volumeMounts: [{name: data, mountPath: /data}]}
  volumeClaimTemplates:
    - metadata: {name: data, labels: {tier: back}}
      spec:
        accessModes: [ReadWriteOnce]
        storageClassName: $NAME
        resources: {requests: {storage: 1Gi}}
---
apiVersion: batch/v1
kind: Job
metadata: {name: running-job, labels: {tier: back}}
spec:
  template:
    spec:
      restartPolicy: Never
      terminationGracePeriodSeconds: 0
      containers: [{name: main, image: import}]
---
apiVersion: $NAME.example/v1
kind: Basket
metadata: {name: blue-basket, labels: {tier: back}}
spec: {items: $VERSION, only-in-$VERSION: present}
