# What Dr protects, and where it stores it. dr-service and dr-restore both read this file.
# Paths are relative to this file. All keys: docs/reference/configuration.md

clusters:
  - name: lab    # part of every key in the store: do not change it

    # All members of the stacked etcd.
    etcd:
      endpoints: ["https://10.78.0.11:2379"]
      tls: {ca: keys/etcd-ca.pem, certificate: keys/etcd-client.pem, key: keys/etcd-client.key}

    # Certificate authorities, encryption keys and kubeadm's configuration, from the first control plane that answers.
    kubeadm:
      controlPlanes: [10.78.0.11]
      ssh: {sudo: false}
      recipients: [age1p434w67402g3x92axgczrwnv72whrmk74sg8gglvfxkchf3p94cs6c7kuk]    # only the identity in the safe opens the keys

    # The cluster's objects, without Secrets. After you install a CRD, update the account:
    # dr-service rbac | kubectl apply -f -
    objects:
      kubeconfig: keys/export.kubeconfig

    # The files on PersistentVolumes, copied by restic over SSH: docs/guides/back-up-volumes.md
    volumes:
      types: all
      ssh: {sudo: false}

    # `dr-service run` stores every change, so that any moment can be restored: docs/guides/continuous-protection.md
    continuous: {every: 10s, keep: 7d, databases: true}

    # Who can open the recovery points.
    recipients:
      - age1p434w67402g3x92axgczrwnv72whrmk74sg8gglvfxkchf3p94cs6c7kuk    # keys/identity.age
      - age1p9x8n8z7jxyfapgemc8g7h63rc3jhhfr3wget4exnhw39p8ygc4ssrvm6h    # keys/prover.age

# Use a store outside the site that you protect.
store:
  file:
    directory: /mnt/store

signing:
  key: keys/signing.key
  trusted: [keys/signing.pub.pem]

# Each is used if its file exists. keys/identity.age belongs only in the rescue kit, in the safe.
optionalIdentities: [keys/prover.age, keys/identity.age]

# `dr-service run` takes a backup every night: docs/guides/retention.md
# Add `alerts` so that a failed night is reported: docs/guides/alerts.md

state: state
schedule: {backup: never, proof: never, prune: never, check: never, drill: never}
