{{- define "witness.container" }}
{{- if .Values.witness }}
        - name: witness
          image: lab.invalid/busybox:1
          imagePullPolicy: Never
          command:
            - sh
            - -c
            - |
              trap exit TERM
              while true; do
                echo "$(date +%s) code {{ .Values.version }} on data $(cat /data/version 2>/dev/null || echo 1)" >>/versions
                sleep 1
              done
          volumeMounts: [{name: data, mountPath: /data, readOnly: true}, {name: versions, mountPath: /versions}]
{{- end }}
{{- end }}

{{- define "witness.volume" }}
{{- if .Values.witness }}
        - {name: versions, hostPath: {path: /var/log/versions, type: FileOrCreate}}
{{- end }}
{{- end }}
