# Storage classes of tests/Dr.CsiDriver with the habits of real drivers, and their workloads. A pod that finds no file logs that in its volume.
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: subdir}
provisioner: csi.lab.invalid
parameters: {pathPattern: "${.PVC.namespace}/${.PVC.annotations.path}"}
---
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: careless}
provisioner: csi.lab.invalid
parameters: {pathPattern: "${.PVC.name}"}
---
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: pinned}
provisioner: csi.lab.invalid
volumeBindingMode: WaitForFirstConsumer
parameters: {pinned: "true"}
---
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: retained}
provisioner: csi.lab.invalid
reclaimPolicy: Retain
---
apiVersion: v1
kind: Namespace
metadata: {name: office}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: mail, namespace: office, annotations: {path: post}}
spec: {accessModes: [ReadWriteOnce], storageClassName: subdir, resources: {requests: {storage: 1Gi}}}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: wiki, namespace: office, annotations: {path: pages}}
spec: {accessModes: [ReadWriteOnce], storageClassName: subdir, resources: {requests: {storage: 1Gi}}}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: notes, namespace: office}
spec: {accessModes: [ReadWriteOnce], storageClassName: careless, resources: {requests: {storage: 1Gi}}}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: index, namespace: office}
spec: {accessModes: [ReadWriteOnce], storageClassName: pinned, resources: {requests: {storage: 1Gi}}}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: queue, namespace: office}
spec: {accessModes: [ReadWriteOnce], storageClassName: pinned, resources: {requests: {storage: 1Gi}}}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: files, namespace: office}
spec: {accessModes: [ReadWriteOnce], storageClassName: retained, resources: {requests: {storage: 1Gi}}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: search, namespace: office}
spec:
  strategy: {type: Recreate}
  selector: {matchLabels: {app: search}}
  template:
    metadata: {labels: {app: search}}
    spec:
      nodeSelector: {disk: fast}
      terminationGracePeriodSeconds: 1
      containers:
        - name: main
          image: lab.invalid/busybox:1
          imagePullPolicy: Never
          command: [sh, -c, 'for volume in /data/*; do [ -f $volume/file ] || echo empty >>$volume/log; done; exec sleep 1000000']
          volumeMounts: [{name: index, mountPath: /data/index}, {name: queue, mountPath: /data/queue}]
      volumes:
        - {name: index, persistentVolumeClaim: {claimName: index}}
        - {name: queue, persistentVolumeClaim: {claimName: queue}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: portal, namespace: office}
spec:
  strategy: {type: Recreate}
  selector: {matchLabels: {app: portal}}
  template:
    metadata: {labels: {app: portal}}
    spec:
      terminationGracePeriodSeconds: 1
      containers:
        - name: main
          image: lab.invalid/busybox:1
          imagePullPolicy: Never
          command: [sh, -c, 'for volume in /data/*; do [ -f $volume/file ] || echo empty >>$volume/log; done; exec sleep 1000000']
          volumeMounts: [{name: mail, mountPath: /data/mail}, {name: wiki, mountPath: /data/wiki}, {name: notes, mountPath: /data/notes}, {name: files, mountPath: /data/files}]
      volumes:
        - {name: mail, persistentVolumeClaim: {claimName: mail}}
        - {name: wiki, persistentVolumeClaim: {claimName: wiki}}
        - {name: notes, persistentVolumeClaim: {claimName: notes}}
        - {name: files, persistentVolumeClaim: {claimName: files}}
