apiVersion: v1
kind: Secret
metadata: {name: gitea}
stringData:
  app.ini: {{ .Files.Get "app.ini" | quote }}
---
apiVersion: v1
kind: Service
metadata: {name: gitea}
spec: {type: NodePort, selector: {app: gitea}, ports: [{port: 3000, nodePort: {{ .Values.nodePort }}}]}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: gitea}
spec:
  replicas: 1
  strategy: {type: Recreate}
  selector: {matchLabels: {app: gitea}}
  template:
    metadata: {labels: {app: gitea, version: "{{ .Values.version }}"}}
    spec:
      terminationGracePeriodSeconds: 5
      # A hostPath volume does not support fsGroup.
      initContainers:
        - name: owner
          image: lab.invalid/busybox:1
          imagePullPolicy: Never
          command: [chown, "5432:5432", /data]
          volumeMounts: [{name: data, mountPath: /data}]
        {{- if (.Values.nodes).attachments }}
        - name: attachments-owner
          image: lab.invalid/busybox:1
          imagePullPolicy: Never
          command: [chown, "5432:5432", /data]
          volumeMounts: [{name: attachments, mountPath: /data}]
        {{- end }}
      containers:
        - name: gitea
          image: lab.invalid/gitea:1
          imagePullPolicy: Never
          securityContext: {runAsUser: 5432, runAsGroup: 5432}
          env:
            - {name: GITEA_WORK_DIR, value: /data}
            - {name: PASSWORD, valueFrom: {secretKeyRef: {name: postgres, key: POSTGRES_PASSWORD}}}
          # Gitea adds its generated secrets to app.ini, so that file is on the volume.
          command:
            - bash
            - -ec
            - |
              [ -f /data/custom/conf/app.ini ] || install -D -m 600 /settings/app.ini /data/custom/conf/app.ini
              sed -i "/^PASSWD/s/=.*/= $PASSWORD/" /data/custom/conf/app.ini
              exec gitea web
          startupProbe: {httpGet: {port: 3000, path: /api/healthz}, periodSeconds: 1, timeoutSeconds: 5, failureThreshold: 300}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: settings, mountPath: /settings}
            {{- if (.Values.nodes).attachments }}
            - {name: attachments, mountPath: /data/data/attachments}
            {{- end }}
        {{- include "witness.container" . }}
      volumes:
        - {name: data, persistentVolumeClaim: {claimName: gitea}}
        - {name: settings, secret: {secretName: gitea}}
        {{- if (.Values.nodes).attachments }}
        - {name: attachments, persistentVolumeClaim: {claimName: attachments}}
        {{- end }}
        {{- include "witness.volume" . }}
