# The servers of bench/databases.sh, with their default settings and the variables of their official images. Each has a local volume.
apiVersion: v1
kind: PersistentVolume
metadata: {name: postgres}
spec:
  capacity: {storage: 100Gi}
  accessModes: [ReadWriteOnce]
  local: {path: /srv/postgres}
  nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [node1]}]}]}}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: postgres}
spec: {accessModes: [ReadWriteOnce], volumeName: postgres, resources: {requests: {storage: 100Gi}}}
---
apiVersion: v1
kind: Pod
metadata: {name: postgres}
spec:
  hostNetwork: true
  terminationGracePeriodSeconds: 1
  containers:
    - name: postgres
      image: lab.invalid/postgres:1
      imagePullPolicy: Never
      securityContext: {runAsUser: 5432, runAsGroup: 5432}
      env:
        - {name: PATH, value: "/usr/lib/postgresql/15/bin:/usr/bin"}
        - {name: PGDATA, value: /data/pgdata}
        - {name: POSTGRES_PASSWORD, value: bench}
      command:
        - bash
        - -ec
        - |
          initdb --auth-local=trust --auth-host=scram-sha-256 --pwfile=<(echo "$POSTGRES_PASSWORD")
          printf 'host %s all all scram-sha-256\n' all replication >>"$PGDATA/pg_hba.conf"
          exec postgres -c listen_addresses='*'
      readinessProbe: {tcpSocket: {port: 5432}, periodSeconds: 2}
      volumeMounts: [{name: data, mountPath: /data}]
  volumes: [{name: data, persistentVolumeClaim: {claimName: postgres}}]
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: mariadb}
spec:
  capacity: {storage: 100Gi}
  accessModes: [ReadWriteOnce]
  local: {path: /srv/mariadb}
  nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [node1]}]}]}}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: mariadb}
spec: {accessModes: [ReadWriteOnce], volumeName: mariadb, resources: {requests: {storage: 100Gi}}}
---
apiVersion: v1
kind: Pod
metadata: {name: mariadb}
spec:
  terminationGracePeriodSeconds: 1
  containers:
    - name: mariadb
      image: lab.invalid/mariadb:1
      imagePullPolicy: Never
      securityContext: {runAsUser: 5432, runAsGroup: 5432}
      env: [{name: MARIADB_ROOT_PASSWORD, value: bench}]
      command:
        - bash
        - -ec
        - |
          mariadb-install-db --auth-root-authentication-method=normal --skip-test-db
          printf '%s;\n' 'FLUSH PRIVILEGES' "SET PASSWORD FOR root@localhost = PASSWORD('$MARIADB_ROOT_PASSWORD')" | mariadbd --bootstrap
          exec mariadbd
      readinessProbe: {exec: {command: [test, -S, /run/mysqld/mysqld.sock]}, periodSeconds: 10}
      volumeMounts: [{name: data, mountPath: /var/lib/mysql}]
  volumes: [{name: data, persistentVolumeClaim: {claimName: mariadb}}]
