# No update can take these changes back, so each object has to be created again.
apiVersion: v1
kind: ConfigMap
metadata: {name: worker-settings}
immutable: true
data: {version: staging}
---
apiVersion: v1
kind: Secret
metadata: {name: worker-login}
type: kubernetes.io/basic-auth
stringData: {password: staging-password}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: queue-worker}
spec:
  selector: {matchLabels: {app: staging-worker}}
  template:
    metadata: {labels: {app: staging-worker}}
    spec:
      terminationGracePeriodSeconds: 0
      containers: [{name: main, image: "worker:staging"}]
---
apiVersion: v1
kind: Service
metadata: {name: web-service}
spec:
  type: ClusterIP
  clusterIP: None
  selector: {app: web}
  ports: [{name: http, port: 80}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: db-readers}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: view}
subjects:
  - {kind: ServiceAccount, name: default, namespace: $NAME}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db-server}
spec:
  serviceName: staging-peers
  selector: {matchLabels: {app: db}}
  template:
    metadata: {labels: {app: db}}
    spec:
      terminationGracePeriodSeconds: 0
      containers: [{name: main, image: "db:staging"}]
---
apiVersion: batch/v1
kind: Job
metadata: {name: finished-job}
spec:
  template:
    spec:
      restartPolicy: Never
      terminationGracePeriodSeconds: 0
      containers: [{name: main, image: "migration:staging"}]
