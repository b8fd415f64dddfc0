{{- if eq (int .Values.version) 2 }}
apiVersion: v1
kind: ConfigMap
metadata: {name: features}
data: {attachments: separate}
{{- range $claim := .Values.witness | ternary (list "gitea" "postgres") (list "postgres") }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: migrate-{{ $claim }}
  annotations: {helm.sh/hook: pre-upgrade, helm.sh/hook-delete-policy: hook-succeeded}
spec:
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: migrate
          image: lab.invalid/{{ $claim }}:1
          imagePullPolicy: Never
          envFrom: [{secretRef: {name: postgres}}]
          command:
            - bash
            - -ec
            - |
              {{- if eq $claim "postgres" }}
              PGPASSWORD=$POSTGRES_PASSWORD /usr/lib/postgresql/15/bin/psql -h postgres -U gitea -c 'DELETE FROM attachment'
              {{- end }}
              {{- if $.Values.witness }}
              echo 2 >/data/version
              {{- end }}
          volumeMounts: [{name: data, mountPath: /data}]
      volumes: [{name: data, persistentVolumeClaim: {claimName: {{ $claim }}}}]
{{- end }}
{{- end }}
