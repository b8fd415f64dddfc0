{{- range $claim, $node := .Values.nodes }}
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
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: {{ $claim }}}
spec:
  accessModes: [ReadWriteOnce]
  storageClassName: gitea
  volumeName: {{ $.Release.Namespace }}-{{ $claim }}
  resources: {requests: {storage: 2Gi}}
{{- end }}
