# A volume for the state of the Helm chart. Its directory must belong to the user 10001.
apiVersion: v1
kind: PersistentVolume
metadata: {name: dr-state}
spec:
  capacity: {storage: 20Gi}
  accessModes: [ReadWriteOnce]
  hostPath: {path: /srv/dr-state}
  nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [node1]}]}]}}
