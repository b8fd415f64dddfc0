apiVersion: v1
kind: Secret
metadata: {name: db}
stringData: {POSTGRES_PASSWORD: lab-database-password}
---
apiVersion: v1
kind: Service
metadata: {name: db}
spec: {selector: {app: db}, ports: [{port: 5432}]}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: data}
spec: {accessModes: [ReadWriteOnce], storageClassName: replicated, resources: {requests: {storage: 2Gi}}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db}
spec:
  selector: {matchLabels: {app: db}}
  template:
    metadata: {labels: {app: db}}
    spec:
      terminationGracePeriodSeconds: 1
      # The driver does not support fsGroup.
      initContainers:
        - name: owner
          image: lab.invalid/busybox:1
          imagePullPolicy: Never
          command: [chown, "5432:5432", /data]
          volumeMounts: [{name: data, mountPath: /data}]
      containers:
        - name: postgres
          image: lab.invalid/postgres:1
          imagePullPolicy: Never
          securityContext: {runAsUser: 5432, runAsGroup: 5432}
          envFrom: [{secretRef: {name: db}}]
          env:
            - {name: PATH, value: "/usr/lib/postgresql/15/bin:/usr/bin"}
            - {name: PGDATA, value: /data/pgdata}
          command:
            - bash
            - -ec
            - |
              [ -s "$PGDATA/PG_VERSION" ] || initdb --no-sync --auth-host=scram-sha-256 --pwfile=<(echo "$POSTGRES_PASSWORD")
              exec postgres -c max_connections={{ .Values.maxConnections }}
          readinessProbe: {exec: {command: [pg_isready]}, periodSeconds: 2}
          volumeMounts: [{name: data, mountPath: /data}]
      volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]
