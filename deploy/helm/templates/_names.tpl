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
