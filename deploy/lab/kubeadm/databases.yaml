# Busy workloads on the CSI driver of tests/Dr.CsiDriver. The machines need `lab load-image postgres`.
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: replicated}
provisioner: csi.lab.invalid
volumeBindingMode: WaitForFirstConsumer
---
# Runs pgbench and the checks against the Services, so that the servers' containers hold nothing but the servers.
apiVersion: apps/v1
kind: Deployment
metadata: {name: client}
spec:
  selector: {matchLabels: {app: client}}
  template:
    metadata: {labels: {app: client}}
    spec:
      terminationGracePeriodSeconds: 1
      containers:
        - name: client
          image: lab.invalid/postgres:1
          imagePullPolicy: Never
          command: [sleep, infinity]
          env:
            - {name: PATH, value: "/usr/lib/postgresql/15/bin:/usr/bin"}
            - {name: PGPASSWORD, value: lab-database-password}
            - {name: PGCONNECT_TIMEOUT, value: "10"}
---
# PostgreSQL with the variables of the official image. Every login needs the password, also on the socket. The WAL has its own claim.
apiVersion: v1
kind: Namespace
metadata: {name: bank}
---
apiVersion: v1
kind: Secret
metadata: {name: postgres, namespace: bank}
stringData: {POSTGRES_USER: teller, POSTGRES_PASSWORD: lab-database-password}
---
apiVersion: v1
kind: Service
metadata: {name: postgres, namespace: bank}
spec: {selector: {app: postgres}, ports: [{port: 5432}]}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: postgres, namespace: bank}
spec:
  selector: {matchLabels: {app: postgres}}
  template:
    metadata: {labels: {app: postgres}}
    spec:
      terminationGracePeriodSeconds: 1
      # The driver does not support fsGroup. The files below keep the owners that a restore gave them.
      initContainers:
        - name: owner
          image: lab.invalid/busybox:1
          imagePullPolicy: Never
          command: [chown, "5432:5432", /var/lib/postgresql/data, /wal]
          volumeMounts: [{name: data, mountPath: /var/lib/postgresql/data}, {name: wal, mountPath: /wal}]
      containers:
        - name: postgres
          image: lab.invalid/postgres:1
          imagePullPolicy: Never
          securityContext: {runAsUser: 5432, runAsGroup: 5432, allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
          envFrom: [{secretRef: {name: postgres}}]
          env:
            - {name: PATH, value: "/usr/lib/postgresql/15/bin:/usr/bin"}
            - {name: PGDATA, value: /var/lib/postgresql/data/pgdata}
            - {name: POSTGRES_INITDB_WALDIR, value: /wal/pg_wal}
          command:
            - bash
            - -ec
            - |
              if [ ! -s "$PGDATA/PG_VERSION" ]; then
                initdb --no-sync --auth=scram-sha-256 -U "$POSTGRES_USER" --pwfile=<(echo "$POSTGRES_PASSWORD") --waldir="$POSTGRES_INITDB_WALDIR"
                echo 'host all all all scram-sha-256' >>"$PGDATA/pg_hba.conf"
              fi
              exec postgres -c listen_addresses='*' -c min_wal_size=32MB -c max_wal_size=64MB
          volumeMounts: [{name: data, mountPath: /var/lib/postgresql/data}, {name: wal, mountPath: /wal}]
  volumeClaimTemplates:
    - {metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], storageClassName: replicated, resources: {requests: {storage: 2Gi}}}}
    - {metadata: {name: wal}, spec: {accessModes: [ReadWriteOnce], storageClassName: replicated, resources: {requests: {storage: 2Gi}}}}
---
# Two members of Patroni, which keep their state in ConfigMaps.
apiVersion: v1
kind: Namespace
metadata: {name: pair}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: patroni, namespace: pair}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: patroni, namespace: pair}
rules: [{apiGroups: [""], resources: [configmaps, pods], verbs: [create, get, list, patch, update, watch]}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: patroni, namespace: pair}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: patroni}
subjects: [{kind: ServiceAccount, name: patroni, namespace: pair}]
---
apiVersion: v1
kind: Secret
metadata: {name: patroni, namespace: pair}
stringData:
  PATRONI_SUPERUSER_USERNAME: teller
  PATRONI_SUPERUSER_PASSWORD: lab-database-password
  PATRONI_REPLICATION_USERNAME: standby
  PATRONI_REPLICATION_PASSWORD: lab-replication-password
---
apiVersion: v1
kind: ConfigMap
metadata: {name: settings, namespace: pair}
data:
  patroni.yaml: |
    scope: pair
    kubernetes: {namespace: pair, labels: {app: patroni}}
    restapi: {listen: "0.0.0.0:8008"}
    postgresql:
      listen: 0.0.0.0:5432
      data_dir: /data/pgdata
      pgpass: /tmp/pgpass
      basebackup: {checkpoint: fast}
      pg_hba: [local all all trust, host all all all scram-sha-256, host replication standby all scram-sha-256]
    bootstrap:
      initdb: [no-sync, data-checksums]
      # Without pg_rewind, a replica that is ahead of its new leader never follows it.
      dcs: {ttl: 30, loop_wait: 2, retry_timeout: 14, postgresql: {use_pg_rewind: false, parameters: {min_wal_size: 32MB, max_wal_size: 64MB}}}
---
apiVersion: v1
kind: Service
metadata: {name: leader, namespace: pair}
spec: {selector: {app: patroni, role: master}, ports: [{port: 5432}]}
---
apiVersion: v1
kind: Service
metadata: {name: replica, namespace: pair}
spec: {selector: {app: patroni, role: replica}, ports: [{port: 5432}]}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: patroni, namespace: pair}
spec:
  replicas: 2
  podManagementPolicy: Parallel
  selector: {matchLabels: {app: patroni}}
  template:
    metadata: {labels: {app: patroni, cluster-name: pair}}
    spec:
      serviceAccountName: patroni
      terminationGracePeriodSeconds: 1
      initContainers:
        - name: owner
          image: lab.invalid/busybox:1
          imagePullPolicy: Never
          command: [chown, "5432:5432", /data]
          volumeMounts: [{name: data, mountPath: /data}]
      containers:
        - name: patroni
          image: lab.invalid/postgres:1
          imagePullPolicy: Never
          securityContext: {runAsUser: 5432, runAsGroup: 5432, allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
          envFrom: [{secretRef: {name: patroni}}]
          env:
            - {name: PATH, value: "/usr/lib/postgresql/15/bin:/usr/bin"}
            - {name: PATRONI_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
            - {name: PATRONI_POSTGRESQL_CONNECT_ADDRESS, value: "$(POD_IP):5432"}
            - {name: PATRONI_RESTAPI_CONNECT_ADDRESS, value: "$(POD_IP):8008"}
          command: [patroni, /settings/patroni.yaml]
          volumeMounts: [{name: data, mountPath: /data}, {name: settings, mountPath: /settings}]
      volumes: [{name: settings, configMap: {name: settings}}]
  volumeClaimTemplates:
    - {metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], storageClassName: replicated, resources: {requests: {storage: 2Gi}}}}
---
# An application that Dr does not know. It appends to the files `a` and `z` in turn, and reports the sizes that it found at its start.
# It also overwrites `pages` more often than that can be read, so it needs a pause.
apiVersion: v1
kind: Namespace
metadata: {name: ledger}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: writer, namespace: ledger}
spec:
  selector: {matchLabels: {app: writer}}
  template:
    metadata: {labels: {app: writer}}
    spec:
      terminationGracePeriodSeconds: 1
      containers:
        - name: writer
          image: lab.invalid/busybox:1
          imagePullPolicy: Never
          workingDir: /data
          command:
            - sh
            - -ec
            - |
              # Without this file, a backup soon after a restore would find that the volume has shrunk.
              seq 50000 >numbers
              touch a z; stat -c %s a z >/tmp/sizes; : >a; : >z; mv /tmp/sizes /tmp/found
              dd if=/dev/null of=pages bs=1M seek=300
              while :; do echo >>a; echo >>z; echo 1<>pages; usleep 10000; done
          volumeMounts: [{name: data, mountPath: /data}]
  volumeClaimTemplates:
    - {metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], storageClassName: replicated, resources: {requests: {storage: 2Gi}}}}
