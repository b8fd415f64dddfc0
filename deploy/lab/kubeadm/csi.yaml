# Workloads on the CSI driver of tests/Dr.CsiDriver. A pod that finds no file logs that in its volume.
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: replicated}
provisioner: csi.lab.invalid
volumeBindingMode: WaitForFirstConsumer
---
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: external}
provisioner: csi.lab.invalid
reclaimPolicy: Retain
---
apiVersion: v1
kind: Namespace
metadata: {name: media}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: photos, namespace: media}
spec: {accessModes: [ReadWriteOnce], storageClassName: replicated, resources: {requests: {storage: 2Gi}}}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: archive, namespace: media}
spec: {accessModes: [ReadWriteOnce], storageClassName: external, resources: {requests: {storage: 2Gi}}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: gallery, namespace: media}
spec:
  strategy: {type: Recreate}
  selector: {matchLabels: {app: gallery}}
  template:
    metadata: {labels: {app: gallery}}
    spec:
      terminationGracePeriodSeconds: 1
      containers:
        - name: gallery
          image: lab.invalid/busybox:1
          imagePullPolicy: Never
          command: [sh, -c, 'for volume in /photos /archive; do [ -d $volume/files ] || echo empty >>$volume/log; done; exec sleep 1000000']
          volumeMounts: [{name: photos, mountPath: /photos}, {name: archive, mountPath: /archive}]
      volumes:
        - {name: photos, persistentVolumeClaim: {claimName: photos}}
        - {name: archive, persistentVolumeClaim: {claimName: archive}}
