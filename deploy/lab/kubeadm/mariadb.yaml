# A MariaDB pair and a Galera cluster on the CSI driver of tests/Dr.CsiDriver. The machines need `lab load-image mariadb`.
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: replicated}
provisioner: csi.lab.invalid
volumeBindingMode: WaitForFirstConsumer
---
apiVersion: v1
kind: Namespace
metadata: {name: orders}
---
apiVersion: v1
kind: Secret
metadata: {name: root, namespace: orders}
stringData: {MARIADB_ROOT_PASSWORD: lab-database-password}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: start, namespace: orders}
data:
  common.sh: |
    options=(--datadir=/data/db --innodb-log-file-size=16M --innodb-flush-log-at-trx-commit=2 --skip-name-resolve)
    : >/tmp/init.sql
    initialize() {
      mariadb-install-db "${options[@]}" --skip-test-db --auth-root-authentication-method=normal
      mariadbd "${options[@]}" --bootstrap <<SQL
    FLUSH PRIVILEGES;
    ALTER USER root@localhost IDENTIFIED BY '$MARIADB_ROOT_PASSWORD';
    GRANT REPLICATION SLAVE ON *.* TO standby IDENTIFIED BY 'lab-replication-password';
    SQL
    }
  # As with Bitnami's image, replication is configured only on an empty directory, and each start has another server id.
  pair.sh: |
    source /start/common.sh
    if [ ! -d /data/db ]; then
      initialize
      [ "$HOSTNAME" = pair-0 ] || cat >/tmp/init.sql <<SQL
    CHANGE MASTER TO MASTER_HOST='writer', MASTER_USER='standby', MASTER_PASSWORD='lab-replication-password', MASTER_USE_GTID=no, MASTER_CONNECT_RETRY=2;
    START SLAVE;
    SQL
    fi
    exec mariadbd "${options[@]}" --bind-address=0.0.0.0 --init-file=/tmp/init.sql --server-id="1$RANDOM${HOSTNAME#*-}" \
      --log-bin=mysql-bin --relay-log=mysql-relay-bin --log-slave-updates
  # The first member bootstraps if it finds no other. Galera refuses that unless grastate.dat allows it.
  galera.sh: |
    source /start/common.sh
    [ -d /data/db ] || initialize
    members=galera-0.galera,galera-1.galera,galera-2.galera
    [ "$HOSTNAME" != galera-0 ] || timeout 2 bash -c ': </dev/tcp/galera/3306' || members=
    exec mariadbd "${options[@]}" --bind-address=0.0.0.0 --binlog-format=ROW --wsrep-on --wsrep-provider=/usr/lib/galera/libgalera_smm.so \
      --wsrep-cluster-address="gcomm://$members" --wsrep-node-address="$POD_IP" --wsrep-sst-method=mariabackup \
      --wsrep-sst-auth="root:$MARIADB_ROOT_PASSWORD" --wsrep-provider-options='gcache.size=8M;evs.suspect_timeout=PT30S;evs.inactive_timeout=PT60S'
---
apiVersion: v1
kind: Service
metadata: {name: writer, namespace: orders}
spec: {selector: {statefulset.kubernetes.io/pod-name: pair-0}, ports: [{port: 3306}]}
---
apiVersion: v1
kind: Service
metadata: {name: galera, namespace: orders}
spec: {clusterIP: None, selector: {app: galera}, ports: [{port: 3306}]}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: pair, namespace: orders}
spec:
  replicas: 2
  serviceName: pair
  selector: {matchLabels: {app: pair}}
  template:
    metadata: {labels: {app: pair}}
    spec:
      terminationGracePeriodSeconds: 1
      initContainers:
        - name: owner
          image: lab.invalid/busybox:1
          imagePullPolicy: Never
          command: [chown, "5432:5432", /data]
          volumeMounts: [{name: data, mountPath: /data}]
      containers:
        - name: server
          image: lab.invalid/mariadb:1
          imagePullPolicy: Never
          securityContext: {runAsUser: 5432, runAsGroup: 5432, allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
          envFrom: [{secretRef: {name: root}}]
          env: [{name: PATH, value: "/usr/sbin:/usr/bin"}, {name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}]
          command: [bash, -e, /start/pair.sh]
          startupProbe: {tcpSocket: {port: 3306}, periodSeconds: 2, failureThreshold: 300}
          volumeMounts: [{name: data, mountPath: /data}, {name: start, mountPath: /start}]
      volumes: [{name: start, configMap: {name: start}}]
  volumeClaimTemplates:
    - {metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], storageClassName: replicated, resources: {requests: {storage: 2Gi}}}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: galera, namespace: orders}
spec:
  replicas: 3
  serviceName: galera
  selector: {matchLabels: {app: galera}}
  template:
    metadata: {labels: {app: galera}}
    spec:
      terminationGracePeriodSeconds: 1
      initContainers:
        - name: owner
          image: lab.invalid/busybox:1
          imagePullPolicy: Never
          command: [chown, "5432:5432", /data]
          volumeMounts: [{name: data, mountPath: /data}]
      containers:
        - name: server
          image: lab.invalid/mariadb:1
          imagePullPolicy: Never
          securityContext: {runAsUser: 5432, runAsGroup: 5432, allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
          envFrom: [{secretRef: {name: root}}]
          env: [{name: PATH, value: "/usr/sbin:/usr/bin"}, {name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}]
          command: [bash, -e, /start/galera.sh]
          startupProbe: {tcpSocket: {port: 3306}, periodSeconds: 2, failureThreshold: 300}
          volumeMounts: [{name: data, mountPath: /data}, {name: start, mountPath: /start}]
      volumes: [{name: start, configMap: {name: start}}]
  volumeClaimTemplates:
    - {metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], storageClassName: replicated, resources: {requests: {storage: 2Gi}}}}
