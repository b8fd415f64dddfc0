# What Dr protects, and where it keeps it. dr-service and dr-restore both read this file.
#
# 1. Replace all that stands in <…>.
# 2. Run `dr-service check`, and do what it says, until it says "A backup can be made."
#
# To switch a block on, take the # away from each of its lines. Paths begin at the folder of this file.
# Every key there is: docs/operations/configuration.md

clusters:
  - name: production    # stands in every key of the store, so it never changes

    # The addresses of all members, and a client certificate that they accept: that of kube-apiserver, or one of Dr's own.
    # Copy the three files to keys/ under these names.
    etcd:
      endpoints:
        - <https://10.0.0.11:2379, one such line for each member>
      tls:
        ca: keys/etcd-ca.pem
        certificate: keys/etcd-client.pem
        key: keys/etcd-client.key

    # Who may open its recovery points: the public halves of their keys. The private half, an identity, belongs into a safe.
    recipients:
      - <the recipient that `dr-service keygen --to keys` prints, age1 and 58 letters more>

    # What etcd does not hold: the cluster's authorities, and the keys that sign its accounts and encrypt its Secrets.
    # Are they kept elsewhere? Then say where, under `escrow`: docs/operations/keys.md
    #keys:
    #  recipients:
    #    - <age1 of an identity of their own, which `dr-service keygen --identity-only --to safe` makes>
    #  defaults: {ssh: {user: dr, sudo: true, identityFile: keys/ssh.key}}
    #  hosts:
    #    - {name: master-1, address: 10.0.0.21}
    #    - {name: etcd-1, address: 10.0.0.11}
    #  bundles:
    #    control-plane: {host: master-1, paths: [/etc/kubernetes/pki, /etc/kubernetes/encryption.yaml]}
    #    etcd: {host: etcd-1, paths: [/etc/etcd/pki]}    # where etcd has machines of its own

    # The objects of the cluster, without its Secrets. Begin with your own kubeconfig: with it `dr-service rbac` prints an
    # account for Dr alone.
    #objects:
    #  kubeconfig: keys/kubeconfig

    # Rancher's database. Which rights the account needs: docs/operations/mysql.md
    #mysql:
    #  host: db1.example.org
    #  user: dr
    #  passwordFile: keys/mysql.password

    # Which points stay: docs/operations/retention.md
    #retention: {daily: 14, weekly: 8, monthly: 12, yearly: 3}

    # How old the newest proven point may become, and how long a restore may take, before somebody is told.
    #objective:
    #  rpo: 30h
    #  rto: 1h

# Where the points lie: a folder or a bucket, not both. Not in the building that may burn down.
store:
  file:
    directory: <a folder that exists, on a disk of another machine, such as /mnt/recovery-points>
    #mountPoint: /mnt/recovery-points    # where that disk is mounted: nothing is written while it is not
  #s3:
  #  bucket: recovery-points
  #  region: eu-central-1
  #  endpoint: https://s3.example.org    # leave it out at Amazon
  #  pathStyle: true                     # most servers of one's own need it
  #prefix: dr                            # in a bucket: the policies of deploy/s3 allow nothing outside of it

# Who signs, and whose signatures count. The same `dr-service keygen --to keys` makes both files.
signing:
  key: keys/signing.key
  trusted: [keys/signing.pub.pem]

# When `dr-service run` works: docs/operations/schedule.md
#schedule:
#  backup: "0 2 * * *"
#  timeZone: Europe/Berlin

# Who is told when a night fails: docs/operations/alerts.md
#alerts:
#  channels:
#    - name: on-call
#      slack: {urlFile: keys/chat.url}

# The page at http://127.0.0.1:8420 is to look at only, until somebody can log in: docs/operations/page.md
#service:
#  login: {tokenFile: keys/page.token}

# What opens the points: the prover's own identity where they are proven every night (docs/operations/proving.md), and that of
# the safe where they are restored. None elsewhere.
#identities: [keys/prover.age]
