# Two databases on small file systems. The machine needs `lab load-image` of postgres and mariadb, and a disk at /srv/maria.
# PostgreSQL's volume is the image full/data-postgres-0 of tests/Dr.CsiDriver.
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: full}
provisioner: csi.lab.invalid
volumeBindingMode: WaitForFirstConsumer
parameters: {pathPattern: "${.PVC.name}"}
---
apiVersion: v1
kind: Namespace
metadata: {name: full}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: postgres, namespace: full}
spec:
  selector: {matchLabels: {app: postgres}}
  template:
    metadata: {labels: {app: postgres}}
    spec:
      initContainers:
        - name: owner
          image: lab.invalid/busybox:1
          imagePullPolicy: Never
          command: [chown, "5432:5432", /data]
          volumeMounts: [{name: data, mountPath: /data}]
      containers:
        - name: server
          image: lab.invalid/postgres:1
          imagePullPolicy: Never
          securityContext: {runAsUser: 5432, runAsGroup: 5432}
          env:
            - {name: PATH, value: "/usr/lib/postgresql/15/bin:/usr/bin"}
            - {name: PGDATA, value: /data/pgdata}
          command:
            - bash
            - -ec
            - |
              [ -s "$PGDATA/PG_VERSION" ] || initdb --no-sync --auth=trust -U postgres --wal-segsize=4
              exec postgres -c min_wal_size=8MB -c max_wal_size=24MB
          readinessProbe: {exec: {command: [pg_isready]}, periodSeconds: 2, timeoutSeconds: 10}
          volumeMounts: [{name: data, mountPath: /data}]
  volumeClaimTemplates:
    - {metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], storageClassName: full, resources: {requests: {storage: 300Mi}}}}
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: maria}
spec:
  capacity: {storage: 300Mi}
  accessModes: [ReadWriteOnce]
  storageClassName: maria
  local: {path: /srv/maria}
  nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [node1]}]}]}}
---
# As in the official image, the data directory is the root of the volume.
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: maria, namespace: full}
spec:
  selector: {matchLabels: {app: maria}}
  template:
    metadata: {labels: {app: maria}}
    spec:
      containers:
        - name: server
          image: lab.invalid/mariadb:1
          imagePullPolicy: Never
          securityContext: {runAsUser: 5432, runAsGroup: 5432}
          env: [{name: PATH, value: "/usr/sbin:/usr/bin"}]
          command:
            - bash
            - -ec
            - |
              options=(--datadir=/data --innodb-log-file-size=16M --socket=/tmp/socket)
              [ -d /data/mysql ] || mariadb-install-db "${options[@]}" --auth-root-authentication-method=normal
              exec mariadbd "${options[@]}" --bind-address=0.0.0.0
          readinessProbe: {exec: {command: [mariadb-admin, -uroot, -S, /tmp/socket, ping]}, periodSeconds: 2, timeoutSeconds: 10}
          volumeMounts: [{name: data, mountPath: /data}]
  volumeClaimTemplates:
    - {metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], storageClassName: maria, resources: {requests: {storage: 300Mi}}}}
