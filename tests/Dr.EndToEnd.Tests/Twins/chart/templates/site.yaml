{{- if .Values.site }}
apiVersion: v1
kind: ConfigMap
metadata: {name: web-site, labels: {tier: front}}
data: {site: {{ .Values.site }}}
{{- else }}
apiVersion: v1
kind: Secret
metadata: {name: demo-login, labels: {tier: front}}
data: {password: {{ b64enc "demo-password" }}}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: {{ .Release.Name }}-demo}
{{- end }}
