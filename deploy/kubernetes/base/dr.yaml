# As `dr-service init` writes it, for a pod. Replace all that stands in <…>. Every key: docs/operations/configuration.md
clusters:
  - name: production
    etcd:
      endpoints:
        - <https://10.0.0.11:2379, one such line for each member>
      tls:
        ca: keys/etcd-ca.pem
        certificate: keys/etcd-client.pem
        key: keys/etcd-client.key
    objects:
      inCluster: true
    recipients:
      - <the recipient that `dr-service keygen --to keys` prints, age1 and 58 letters more>
      # and that of keys/prover.age: without it no point can be opened or proven here
    keys:                          # what etcd does not hold. The pod can collect it by ssh, too: docs/operations/keys.md
      escrow:
        - what: the files in /etc/kubernetes, with the EncryptionConfiguration
          where: <the place where a copy of them is kept, such as a safe>
          proven: <the day on which somebody last used that copy, as 2026-10-01>
    retention:
      unattended: false            # the store's writer may not delete

store:
  prefix: dr                       # the policies of deploy/s3 allow nothing outside of it
  s3:
    bucket: <the bucket for recovery points>
    region: <the region in which it lies>

signing:
  key: keys/signing.key
  trusted: [keys/signing.pub.pem]

identities: [keys/prover.age]    # each new point is opened and proven

service:
  listen: http://0.0.0.0:8420    # network.yaml says who reaches it; let an ingress encrypt
  login: {tokenFile: keys/page.token}
  #database: keys/database       # for several instances, with ../several

state: /var/lib/dr
