# The clusters that Dr protects, and where it stores their recovery points. dr-service and dr-restore both read this file.
#
# 1. Replace every <…> placeholder.
# 2. Run `dr-service check` and follow its hints until it prints "A backup can be made."
#
# To enable a block, remove the # from each of its lines. Relative paths start at the directory of this file.
# All keys: docs/reference/configuration.md

clusters:
  - name: production    # part of every key in the store, so do not change it later

    # The addresses of all members, and a client certificate that they accept: kube-apiserver's, or one issued for Dr.
    # Copy the three files to keys/ under these names.
    etcd:
      endpoints:
        - <https://10.0.0.11:2379, one such line for each member>
      tls:
        ca: keys/etcd-ca.pem
        certificate: keys/etcd-client.pem
        key: keys/etcd-client.key

    # The public keys to which recovery points are encrypted. Keep each private key (an identity) in a safe.
    recipients:
      - <the recipient that `dr-service keygen --to keys` prints, age1 and 58 letters more>

    # Key material that is not in etcd: the cluster's CAs, the service account signing key and the Secret encryption keys.
    # If it is kept elsewhere, record the location under `escrow`: docs/reference/keys.md
    #keys:
    #  recipients:
    #    - <age1 recipient of a separate identity, from `dr-service keygen --identity-only --to safe`>
    #  defaults: {ssh: {user: dr, sudo: true, identityFile: keys/ssh.key}}
    #  hosts:
    #    - {name: master-1, address: 10.0.0.21}
    #    - {name: etcd-1, address: 10.0.0.11}
    #  bundles:
    #    control-plane: {host: master-1, paths: [/etc/kubernetes/pki, /etc/kubernetes/encryption.yaml]}
    #    etcd: {host: etcd-1, paths: [/etc/etcd/pki]}    # if etcd runs on separate machines

    # The cluster's objects, except Secrets. Start with your own kubeconfig, then use `dr-service rbac` to create a
    # dedicated account for Dr.
    #objects:
    #  kubeconfig: keys/kubeconfig

    # Rancher's database. Required privileges: docs/reference/mysql.md
    #mysql:
    #  host: db1.example.org
    #  user: dr
    #  passwordFile: keys/mysql.password

    # Which points are kept: docs/guides/retention.md
    #retention: {daily: 14, weekly: 8, monthly: 12, yearly: 3}

    # Dr alerts if the newest proven point is older than rpo, or a restore would take longer than rto.
    #objective:
    #  rpo: 30h
    #  rto: 1h

# Where points are stored: a directory or a bucket, not both. Keep it off site.
store:
  file:
    directory: <a folder that exists, on a disk of another machine, such as /mnt/recovery-points>
    #mountPoint: /mnt/recovery-points    # Dr writes nothing unless this is mounted
  #s3:
  #  bucket: recovery-points
  #  region: eu-central-1
  #  endpoint: https://s3.example.org    # omit for Amazon S3
  #  pathStyle: true                     # needed for most self-hosted servers
  #prefix: dr                            # for a bucket: the policies in deploy/s3 allow only this prefix

# The signing key and the trusted public keys. `dr-service keygen --to keys` also creates these two files.
signing:
  key: keys/signing.key
  trusted: [keys/signing.pub.pem]

# When `dr-service run` runs its jobs: docs/reference/schedule.md
#schedule:
#  backup: "0 2 * * *"
#  timeZone: Europe/Berlin

# Where alerts are sent: docs/guides/alerts.md
#alerts:
#  channels:
#    - name: on-call
#      slack: {urlFile: keys/chat.url}

# The web interface at http://127.0.0.1:8420 is read-only until a login is configured: docs/guides/web-interface.md
#service:
#  login: {tokenFile: keys/page.token}

# The identities that decrypt points: the prover's own on the machine that proves them nightly (docs/guides/test-restores.md),
# and the one from the safe on the machine that restores. Configure none on other machines.
#identities: [keys/prover.age]
