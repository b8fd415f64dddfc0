{{- if include "dr.hasService" . }}
{{- if .Values.serviceAccount.create }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ include "dr.account" . }}
  namespace: {{ .Release.Namespace }}
  {{- with .Values.serviceAccount.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
{{- end }}
{{- if .Values.rbac.create }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ .Release.Name }}-export
rules:
  {{- range concat (.Files.Get "files/types.yaml" | fromYamlArray) .Values.rbac.extraRules }}
  - apiGroups: {{ toJson .apiGroups }}
    resources: {{- toYaml .resources | nindent 6 }}
    verbs: [get, list]
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ .Release.Name }}-export
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ .Release.Name }}-export
subjects:
  - kind: ServiceAccount
    name: {{ include "dr.account" . }}
    namespace: {{ .Release.Namespace }}
{{- end }}
{{- end }}
