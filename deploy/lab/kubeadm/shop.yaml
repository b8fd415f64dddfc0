apiVersion: v1
kind: Namespace
metadata: {name: shop}
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: shop}
spec:
  capacity: {storage: 1Gi}
  accessModes: [ReadWriteOnce]
  storageClassName: shop
  hostPath: {path: /srv/shop, type: DirectoryOrCreate}
  nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [node1]}]}]}}
---
apiVersion: v1
kind: Secret
metadata: {name: login, namespace: shop}
stringData: {word: old}
---
apiVersion: v1
kind: Service
metadata: {name: db, namespace: shop}
spec: {type: NodePort, selector: {app: db}, ports: [{port: 80, nodePort: 30081}]}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db, namespace: shop}
spec:
  selector: {matchLabels: {app: db}}
  template:
    metadata: {labels: {app: db}}
    spec:
      terminationGracePeriodSeconds: 1
      containers:
        - name: db
          image: lab.invalid/busybox:1
          imagePullPolicy: Never
          # The page is written once, so it shows what the pod found when it started.
          command: [sh, -c, 'echo $(cat /data/file /login/word) $VERSION >/tmp/index.html; exec httpd -f -p 80 -h /tmp']
          env: [{name: VERSION, value: v1}]
          readinessProbe: {httpGet: {port: 80}, periodSeconds: 1}
          volumeMounts: [{name: data, mountPath: /data}, {name: login, mountPath: /login}]
      volumes: [{name: login, secret: {secretName: login}}]
  volumeClaimTemplates: [{metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], storageClassName: shop, resources: {requests: {storage: 1Gi}}}}]
