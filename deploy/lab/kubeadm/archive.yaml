# A patch for the StatefulSet pair/patroni of databases.yaml. Its members archive with pgBackRest, into a directory of the node that
# no restore sets back.
spec:
  template:
    spec:
      terminationGracePeriodSeconds: 30
      containers:
        - name: patroni
          env:
            - {name: PGBACKREST_STANZA, value: pair}
            - {name: PGBACKREST_REPO1_PATH, value: /archive}
            - {name: PGBACKREST_PG1_PATH, value: /data/pgdata}
            - {name: PGBACKREST_PG1_USER, value: teller}
            - {name: PGBACKREST_LOG_LEVEL_FILE, value: "off"}
            - {name: PGBACKREST_COMPRESS_TYPE, value: lz4}
            - {name: PGBACKREST_CONFIG, value: /dev/null}
          volumeMounts: [{name: archive, mountPath: /archive}]
      volumes: [{name: archive, hostPath: {path: /srv/archive, type: Directory}}]
