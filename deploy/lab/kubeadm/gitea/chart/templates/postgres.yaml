{{- $password := "lab-database-password" }}
{{- if .Values.generatePassword }}
{{- $password = lookup "v1" "Secret" .Release.Namespace "postgres" | dig "data" "POSTGRES_PASSWORD" (randAlphaNum 20 | b64enc) | b64dec }}
{{- end }}
apiVersion: v1
kind: Secret
metadata: {name: postgres}
stringData: {POSTGRES_USER: gitea, POSTGRES_DB: gitea, POSTGRES_PASSWORD: {{ $password | quote }}}
---
apiVersion: v1
kind: Service
metadata: {name: postgres}
spec: {selector: {app: postgres}, ports: [{port: 5432}]}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: postgres}
spec:
  replicas: 1
  selector: {matchLabels: {app: postgres}}
  template:
    metadata: {labels: {app: postgres}}
    spec:
      terminationGracePeriodSeconds: 5
      # A hostPath volume does not support fsGroup.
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
          envFrom: [{secretRef: {name: postgres}}]
          env:
            - {name: PATH, value: "/usr/lib/postgresql/15/bin:/usr/bin"}
            - {name: PGDATA, value: /data/pgdata}
          command:
            - bash
            - -ec
            - |
              if [ ! -s "$PGDATA/PG_VERSION" ]; then
                initdb --no-sync --encoding=UTF8 --username="$POSTGRES_USER" --pwfile=<(echo "$POSTGRES_PASSWORD")
                echo 'host all all all scram-sha-256' >>"$PGDATA/pg_hba.conf"
                echo "CREATE DATABASE $POSTGRES_DB" | postgres --single postgres
              fi
              exec postgres -c listen_addresses='*'
          startupProbe: {exec: {command: [pg_isready, -U, gitea]}, periodSeconds: 1, timeoutSeconds: 5, failureThreshold: 300}
          volumeMounts: [{name: data, mountPath: /data}]
        {{- include "witness.container" . }}
      volumes:
        - {name: data, persistentVolumeClaim: {claimName: postgres}}
        {{- include "witness.volume" . }}
