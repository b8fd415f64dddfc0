{{- /* The sources of the folder keys/, apart from the Secret that the Job writes. */}}
{{- define "dr.givenFiles" -}}
{{- $discovers := include "dr.discovers" . }}
{{- if or (not $discovers) (ne (include "dr.secret" .) (printf "%s-keys" .Release.Name)) }}
- secret: {name: {{ include "dr.secret" . }}}
{{- end }}
{{- if .Values.credentials }}
- secret: {name: {{ .Release.Name }}-credentials}
{{- end }}
{{- if $discovers }}
- configMap: {name: {{ .Release.Name }}}
- secret:
    name: {{ .Release.Name }}-claim-reader
    items: [{key: token, path: volume-reader.token}, {key: ca.crt, path: cluster-ca.pem}]
{{- end }}
{{- end }}

{{- define "dr.setupJob" -}}
backoffLimit: 10
activeDeadlineSeconds: 3000
template:
  metadata:
    labels: {app: {{ .Release.Name }}-setup}
  spec:
    serviceAccountName: {{ .Release.Name }}-setup
    restartPolicy: OnFailure
    {{- range $key := list "imagePullSecrets" "nodeSelector" "tolerations" }}
    {{- with get $.Values $key }}
    {{ $key }}: {{- toYaml . | nindent 6 }}
    {{- end }}
    {{- end }}
    securityContext:
      runAsNonRoot: true
      runAsUser: 10001
      runAsGroup: 10001
      fsGroup: 10001
      seccompProfile: {type: RuntimeDefault}
    containers:
      - name: setup
        image: {{ include "dr.image" . | quote }}
        {{- with .Values.image.pullPolicy }}
        imagePullPolicy: {{ . }}
        {{- end }}
        args:
          - setup
          - --release={{ .Release.Namespace }}/{{ .Release.Name }}
          {{- if include "dr.discovers" . }}
          - --recipient={{ .Values.recipient }}
          {{- end }}
        env:
          - {name: DR_SETUP_REVISION, value: {{ list .Values .Release.Revision .Chart.Version | toJson | sha256sum | trunc 16 | quote }}}
          - {name: AWS_SHARED_CREDENTIALS_FILE, value: /etc/dr/keys/aws}
          {{- with .Values.extraEnv }}{{ toYaml . | nindent 10 }}{{ end }}
        terminationMessagePolicy: FallbackToLogsOnError
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities: {drop: [ALL]}
        resources:
          requests: {cpu: 50m, memory: 128Mi}
          limits: {memory: 2Gi}
        volumeMounts:
          - {name: private, mountPath: /etc/dr}
          - {name: temporary, mountPath: /tmp}
          - {name: state, mountPath: /var/lib/dr}
          {{- if include "dr.discovers" . }}
          - {name: keys, mountPath: /etc/dr-values, readOnly: true}
          {{- with .Values.extraVolumeMounts }}{{ toYaml . | nindent 10 }}{{ end }}
          {{- end }}
    volumes:
      - {name: private, emptyDir: {medium: Memory}}
      - {name: temporary, emptyDir: {medium: Memory}}
      - {name: state, emptyDir: {}}
      {{- if include "dr.discovers" . }}
      - name: keys
        projected:
          defaultMode: 0440
          sources: {{- include "dr.givenFiles" . | trim | nindent 12 }}
      {{- with .Values.extraVolumes }}{{ toYaml . | nindent 6 }}{{ end }}
      {{- end }}
{{- end }}
