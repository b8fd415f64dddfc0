# A volume with a file that never stops changing, so that a backup must pause its pod.
apiVersion: v1
kind: Namespace
metadata: {name: busy}
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: busy}
spec:
  capacity: {storage: 1Gi}
  accessModes: [ReadWriteOnce]
  storageClassName: busy
  hostPath: {path: /srv/busy, type: DirectoryOrCreate}
  nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [node1]}]}]}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: app, namespace: busy}
spec:
  selector: {matchLabels: {app: app}}
  template:
    metadata: {labels: {app: app}}
    spec:
      terminationGracePeriodSeconds: 1
      containers:
        - name: app
          image: lab.invalid/busybox:1
          imagePullPolicy: Never
          command: [sh, -c, 'head -c 60000000 /dev/urandom >/data/log; while :; do echo $((n += 1)) 1<>/data/log; done']
          volumeMounts: [{name: data, mountPath: /data}]
  volumeClaimTemplates: [{metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], storageClassName: busy, resources: {requests: {storage: 1Gi}}}}]
