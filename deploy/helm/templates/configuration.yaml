{{- $discovers := include "dr.discovers" . }}
{{- if and $discovers .Values.existingConfigMap }}
{{- fail "existingConfigMap cannot be used with recipient, because the Job writes dr.yaml: move your settings to config" }}
{{- end }}
{{- if and (include "dr.hasService" .) (not .Values.existingConfigMap) }}
{{- if not $discovers }}
{{- range required "recipient and config.clusters are missing: set recipient to protect this cluster, list the clusters to protect, or set existingConfigMap" .Values.config.clusters }}
{{- $_ := required "an entry of config.clusters has no name" .name }}
{{- end }}
{{- end }}
{{- $_ := required "config.store is missing: name the store for recovery points, or set existingConfigMap" .Values.config.store }}
{{- if and (gt (int .Values.replicas) 1) (not .Values.config.service.database) }}
{{- fail "config.service.database is missing: several instances need a PostgreSQL database; set it, or set replicas to 1" }}
{{- end }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}
  namespace: {{ .Release.Namespace }}
data:
  {{- if $discovers }}
  values.yaml: | {{- toYaml .Values.config | nindent 4 }}
  volume-reader.kubeconfig: |
    apiVersion: v1
    kind: Config
    current-context: dr
    contexts: [{name: dr, context: {cluster: dr, user: dr}}]
    clusters: [{name: dr, cluster: {server: "https://kubernetes.default.svc", certificate-authority: cluster-ca.pem}}]
    users: [{name: dr, user: {tokenFile: volume-reader.token}}]
  {{- else }}
  dr.yaml: | {{- toYaml .Values.config | nindent 4 }}
  {{- end }}
{{- end }}
{{- if .Values.credentials }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ .Release.Name }}-credentials
  namespace: {{ .Release.Namespace }}
data:
  aws: {{ b64enc .Values.credentials }}
{{- end }}
