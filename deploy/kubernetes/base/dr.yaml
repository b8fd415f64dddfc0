# The output of `dr-service init`, adapted for a pod. Replace every <…> placeholder. Reference: docs/reference/configuration.md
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
      # also add the recipient of keys/prover.age, or this service cannot open or prove any point
    keys:                          # key material that is not in etcd. The pod can also collect it over SSH: docs/reference/keys.md
      escrow:
        - what: the files in /etc/kubernetes, with the EncryptionConfiguration
          where: <the place where a copy of them is kept, such as a safe>
          proven: <the date when that copy was last used, such as 2026-10-01>
    retention:
      unattended: false            # the store's writer may not delete

store:
  prefix: dr                       # the policies in deploy/s3 allow access only under this prefix
  s3:
    bucket: <the bucket for recovery points>
    region: <the region of the bucket>

signing:
  key: keys/signing.key
  trusted: [keys/signing.pub.pem]

identities: [keys/prover.age]    # each new point is opened and proven

service:
  listen: http://0.0.0.0:8420    # network.yaml controls access; terminate TLS at an ingress
  login: {tokenFile: keys/page.token}
  #database: keys/database       # for several instances, with ../several

state: /var/lib/dr
