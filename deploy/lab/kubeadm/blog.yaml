# A small MariaDB on the CSI driver of tests/Dr.CsiDriver. Machine 1 needs `lab load-image mariadb`.
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: replicated}
provisioner: csi.lab.invalid
volumeBindingMode: WaitForFirstConsumer
---
apiVersion: v1
kind: Namespace
metadata: {name: blog}
---
apiVersion: v1
kind: Secret
metadata: {name: root, namespace: blog}
stringData: {MARIADB_ROOT_PASSWORD: lab-database-password}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: mariadb, namespace: blog}
spec:
  selector: {matchLabels: {app: mariadb}}
  template:
    metadata: {labels: {app: mariadb}}
    spec:
      terminationGracePeriodSeconds: 5
      nodeSelector: {node-role.kubernetes.io/control-plane: ""}
      # The driver does not support fsGroup.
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
          securityContext: {runAsUser: 5432, runAsGroup: 5432}
          envFrom: [{secretRef: {name: root}}]
          env: [{name: PATH, value: "/usr/sbin:/usr/bin"}]
          command:
            - bash
            - -ec
            - |
              options=(--datadir=/data/db --innodb-log-file-size=16M --skip-name-resolve)
              if [ ! -d /data/db ]; then
                mariadb-install-db "${options[@]}" --skip-test-db --auth-root-authentication-method=normal
                mariadbd "${options[@]}" --bootstrap <<SQL
              FLUSH PRIVILEGES;
              ALTER USER root@localhost IDENTIFIED BY '$MARIADB_ROOT_PASSWORD';
              CREATE DATABASE blog;
              CREATE TABLE blog.post (id int AUTO_INCREMENT PRIMARY KEY, title text);
              SQL
              fi
              exec mariadbd "${options[@]}" --bind-address=0.0.0.0
          startupProbe: {tcpSocket: {port: 3306}, periodSeconds: 2, failureThreshold: 300}
          volumeMounts: [{name: data, mountPath: /data}]
  volumeClaimTemplates:
    - {metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], storageClassName: replicated, resources: {requests: {storage: 2Gi}}}}
