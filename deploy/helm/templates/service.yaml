{{- if include "dr.hasService" . }}
{{- $name := include "dr.service" . }}
{{- $scheme := include "dr.scheme" . | upper }}
{{- $discovers := include "dr.discovers" . }}
{{- $several := gt (int .Values.replicas) 1 }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels: {app: {{ $name }}}
spec:
  replicas: {{ .Values.replicas }}
  {{- if $several }}
  # with one pod on each node, a pod must stop before its replacement can be scheduled
  strategy: {type: RollingUpdate, rollingUpdate: {maxSurge: 0, maxUnavailable: 1}}
  {{- else }}
  strategy: {type: Recreate}    # only one instance may use the state folder
  {{- end }}
  selector:
    matchLabels: {app: {{ $name }}}
  template:
    metadata:
      labels: {app: {{ $name }}}
      {{- $isGiven := not (or .Values.existingConfigMap $discovers) }}
      {{- if or $isGiven .Values.credentials }}
      annotations:
        {{- if $isGiven }}
        # a changed configuration restarts the service
        checksum/config: {{ toYaml .Values.config | sha256sum | quote }}
        {{- end }}
        {{- with .Values.credentials }}
        checksum/credentials: {{ sha256sum . | quote }}
        {{- end }}
      {{- end }}
    spec:
      serviceAccountName: {{ include "dr.account" . }}
      terminationGracePeriodSeconds: 120
      {{- range $key := list "imagePullSecrets" "nodeSelector" "tolerations" }}
      {{- with get $.Values $key }}
      {{ $key }}: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- end }}
      {{- if $several }}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - labelSelector:
                matchLabels: {app: {{ $name }}}
              topologyKey: kubernetes.io/hostname
      {{- end }}
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: dr-service
          image: {{ include "dr.image" . | quote }}
          {{- with .Values.image.pullPolicy }}
          imagePullPolicy: {{ . }}
          {{- end }}
          args: [run, --config, /etc/dr/dr.yaml]
          env:
            # only this pod uses the secrets folder, and its group may read the files
            - {name: CREDENTIALS_DIRECTORY, value: /etc/dr/keys}
            - {name: AWS_SHARED_CREDENTIALS_FILE, value: /etc/dr/keys/aws}
            {{- with .Values.extraEnv }}{{ toYaml . | nindent 12 }}{{ end }}
          ports:
            - {name: http, containerPort: 8420, protocol: TCP}
          startupProbe:
            httpGet: {path: /healthz, port: http, scheme: {{ $scheme }}}
            failureThreshold: 30
            periodSeconds: 2
          livenessProbe:
            httpGet: {path: /healthz, port: http, scheme: {{ $scheme }}}
            periodSeconds: 30
            timeoutSeconds: 5
          readinessProbe:
            httpGet: {path: /readyz, port: http, scheme: {{ $scheme }}}
            periodSeconds: 10
            timeoutSeconds: 5
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          resources: {{- toYaml .Values.resources | nindent 12 }}
          volumeMounts:
            - {name: configuration, mountPath: /etc/dr/dr.yaml, subPath: dr.yaml, readOnly: true}
            - {name: keys, mountPath: /etc/dr/keys, readOnly: true}
            - {name: state, mountPath: /var/lib/dr}
            - {name: temporary, mountPath: /tmp}
            {{- with .Values.extraVolumeMounts }}{{ toYaml . | nindent 12 }}{{ end }}
      volumes:
        - name: configuration
          {{- if $discovers }}
          # the pod waits until the Job has written this key
          secret: {secretName: {{ .Release.Name }}-keys, items: [{key: dr.yaml, path: dr.yaml}], defaultMode: 0440}
          {{- else }}
          configMap: {name: {{ .Values.existingConfigMap | default .Release.Name }}}
          {{- end }}
        - name: keys
          {{- if or $discovers .Values.credentials }}
          projected:
            defaultMode: 0440
            sources: {{- include "dr.givenFiles" . | trim | nindent 14 }}
              {{- if $discovers }}
              - secret: {name: {{ .Release.Name }}-keys}
              {{- end }}
          {{- else }}
          secret: {secretName: {{ include "dr.secret" . }}, defaultMode: 0440}
          {{- end }}
        - name: state
          {{- if include "dr.hasClaim" . }}
          persistentVolumeClaim: {claimName: {{ .Release.Name }}-state}
          {{- else }}
          emptyDir: {}
          {{- end }}
        - name: temporary
          emptyDir: {}
        {{- with .Values.extraVolumes }}{{ toYaml . | nindent 8 }}{{ end }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels: {app: {{ $name }}}
spec:
  selector: {app: {{ $name }}}
  {{- if $several }}
  sessionAffinity: ClientIP    # a login is valid only on the instance that issued it
  {{- end }}
  ports:
    - {name: http, port: 80, targetPort: http, protocol: TCP}
{{- end }}
