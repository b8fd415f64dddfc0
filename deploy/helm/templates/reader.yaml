{{- if include "dr.discovers" . }}
{{- $name := printf "%s-claim-reader" .Release.Name }}
{{- $text := .Files.Get "files/reader-account.yaml" | replace "dr-volume-reader" $name | replace "dr-system" .Release.Namespace }}
{{- range splitList "\n---\n" $text }}
{{- if or (not (contains "admissionregistration" .)) (semverCompare ">=1.30.0-0" $.Capabilities.KubeVersion.Version) }}
{{ . }}
---
{{- end }}
{{- end }}
# The cluster puts the token into it.
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  annotations: {kubernetes.io/service-account.name: {{ $name }}}
type: kubernetes.io/service-account-token
{{- end }}
