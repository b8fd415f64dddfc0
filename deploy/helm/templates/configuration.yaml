{{- if not .Values.existingConfigMap }}
{{- $_ := required "config.clusters is missing: list the clusters to protect, or set existingConfigMap" .Values.config.clusters }}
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
  dr.yaml: | {{- toYaml .Values.config | nindent 4 }}
{{- end }}
