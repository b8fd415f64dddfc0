# What Dr protects, and where it stores it. dr-service and dr-restore both read this file.
# Paths are relative to this file. All keys: docs/reference/configuration.md

clusters:
  - name: lab    # part of every key in the store: do not change it

    # k3s keeps the keys of etcd in SQLite, which has no continuous protection.
    etcd:
      sqlite: /var/lib/rancher/k3s/server/db/state.db
      ssh: {address: 10.78.0.11, sudo: false}

    # The server token, and the configuration and password of every node: docs/reference/rke2-and-k3s.md
    distribution:
      name: k3s
      servers: [10.78.0.11]
      ssh: {sudo: false}
      recipients: [age1a8q2gz5g06hj4zrntk7mnfq7t36aeh0a7qy3hmes74w5yxfk4ckswaa33v]   # only the identity in the safe opens the token

    # The cluster's objects, without Secrets. After you install a CRD, update the account:
    # dr-service rbac | kubectl apply -f -
    objects:
      kubeconfig: keys/export.kubeconfig

    # The files on PersistentVolumes, copied by restic over SSH: docs/guides/back-up-volumes.md
    volumes:
      types: all
      ssh: {sudo: false}

    # Who can open the recovery points.
    recipients:
      - age1a8q2gz5g06hj4zrntk7mnfq7t36aeh0a7qy3hmes74w5yxfk4ckswaa33v    # keys/identity.age
      - age1rqnksnlx4myruskvee3cd73xln6fnuu7l2hcp57exq5f0yngvpmsl03he3    # keys/prover.age

# Use a store outside the site that you protect.
store:
  file:
    directory: store

signing:
  key: keys/signing.key
  trusted: [keys/signing.pub.pem]

# Each is used if its file exists. keys/identity.age belongs only in the rescue kit, in the safe.
optionalIdentities: [keys/prover.age, keys/identity.age]

# `dr-service run` takes a backup every night: docs/guides/retention.md
# Add `alerts` so that a failed night is reported: docs/guides/alerts.md
