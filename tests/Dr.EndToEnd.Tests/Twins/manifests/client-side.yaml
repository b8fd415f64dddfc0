apiVersion: v1
kind: ConfigMap
metadata: {name: worker-settings, labels: {tier: middle}}
data: {version: "$VERSION", only-in-$VERSION: present}
---
apiVersion: v1
kind: Secret
metadata: {name: worker-login, labels: {tier: middle}}
stringData: {password: worker-password-$VERSION}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: queue-worker
  labels: {tier: middle, version: "$VERSION", only-in-$VERSION: present}
spec:
  selector: {matchLabels: {app: worker}}
  template:
    metadata: {labels: {app: worker}}
    spec:
      terminationGracePeriodSeconds: 0
      containers:
        - name: main
          image: worker
          env: [{name: DB_PASSWORD, value: correct-horse-battery}]
---
apiVersion: batch/v1
kind: Job
metadata: {name: finished-job, labels: {tier: middle}}
spec:
  template:
    spec:
      restartPolicy: Never
      terminationGracePeriodSeconds: 0
      containers: [{name: main, image: migration}]
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: leap-day-report
  labels: {tier: middle, version: "$VERSION", only-in-$VERSION: present}
spec:
  schedule: 0 0 29 2 *
  jobTemplate:
    spec:
      template:
        spec:
          restartPolicy: Never
          containers: [{name: main, image: report}]
---
apiVersion: $NAME.example/v1
kind: Basket
metadata: {name: red-basket, labels: {tier: middle}}
spec: {items: $VERSION, only-in-$VERSION: present}
