{{- if include "dr.hasService" . }}
{{- if .Values.serviceMonitor.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ include "dr.service" . }}
  namespace: {{ .Release.Namespace }}
  labels: {{- toYaml .Values.serviceMonitor.labels | nindent 4 }}
spec:
  selector:
    matchLabels: {app: {{ include "dr.service" . }}}
  endpoints:
    - port: http
      path: /metrics
      # The label `namespace` is that of an application, not that of this pod.
      honorLabels: true
      scheme: {{ include "dr.scheme" . }}
      interval: {{ .Values.serviceMonitor.interval }}
      authorization:
        credentials:
          name: {{ include "dr.discovers" . | empty | ternary (include "dr.secret" .) (printf "%s-keys" .Release.Name) }}
          key: {{ dig "login" "tokenFile" "" .Values.config.service | required "config.service.login.tokenFile is missing: Prometheus needs that token to read the metrics" | base }}
      {{- with .Values.serviceMonitor.tlsConfig }}
      tlsConfig: {{- toYaml . | nindent 8 }}
      {{- end }}
{{- end }}
{{- if .Values.prometheusRule.enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ include "dr.service" . }}
  namespace: {{ .Release.Namespace }}
  labels: {{- toYaml .Values.prometheusRule.labels | nindent 4 }}
spec: {{- .Files.Get "files/dr.rules.yaml" | trim | nindent 2 }}
{{- end }}
{{- end }}
