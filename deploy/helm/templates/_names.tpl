{{- define "dr.service" -}}
{{ .Release.Name }}-service
{{- end }}

{{- define "dr.account" -}}
{{ .Values.serviceAccount.name | default (printf "%s-export" .Release.Name) }}
{{- end }}

{{- define "dr.secret" -}}
{{ .Values.existingSecret | default (printf "%s-keys" .Release.Name) }}
{{- end }}

{{- define "dr.scheme" -}}
{{ (urlParse .Values.config.service.listen).scheme }}
{{- end }}

{{- define "dr.image" -}}
{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion | required "image.tag is missing: set it to the tag of the image that you pushed" }}
{{- end }}

{{- /* The next ones are empty if false. After `helm upgrade --reuse-values`, values that an earlier chart lacked are missing. */}}
{{- define "dr.hasService" -}}
{{ if not (.Values.nodeAccess).only }}yes{{ end }}
{{- end }}

{{- define "dr.discovers" -}}
{{ if and .Values.recipient (include "dr.hasService" .) }}yes{{ end }}
{{- end }}

{{- define "dr.hasNodeAccess" -}}
{{ if or .Values.recipient (.Values.nodeAccess).enabled (.Values.nodeAccess).only }}yes{{ end }}
{{- end }}

{{- define "dr.hasClaim" -}}
{{- $isWanted := .Values.persistence.enabled }}
{{- if not (kindIs "bool" $isWanted) }}{{ $isWanted = or .Values.persistence.storageClass (not .Values.recipient) }}{{ end }}
{{- if and (include "dr.hasService" .) (le (int .Values.replicas) 1) $isWanted }}yes{{ end }}
{{- end }}
