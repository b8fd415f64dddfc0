{{- range $claim, $node := .Values.nodes }}
{{- if not $.Values.storageClass }}
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: {{ $.Release.Namespace }}-{{ $claim }}}
spec:
  capacity: {storage: 2Gi}
  accessModes: [ReadWriteOnce]
  storageClassName: gitea
  hostPath: {path: /srv/{{ $.Release.Namespace }}/{{ $claim }}, type: DirectoryOrCreate}
  nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [{{ $node }}]}]}]}}
{{- end }}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: {{ $claim }}}
spec:
  accessModes: [ReadWriteOnce]
  storageClassName: {{ $.Values.storageClass | default "gitea" }}
  {{- if not $.Values.storageClass }}
  volumeName: {{ $.Release.Namespace }}-{{ $claim }}
  {{- end }}
  resources: {requests: {storage: 2Gi}}
{{- end }}
