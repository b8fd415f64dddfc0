# README.md describes the installation. Objects are named after the release: dr-service, dr-export and dr-state for the release `dr`.

# The image of a release, imported on the nodes or pushed to your registry. The packaged chart has its own version as the default tag.
image:
  repository: dr
  tag: ""
  # Default: as Kubernetes decides.
  pullPolicy: ""
imagePullSecrets: []

# The recipient of your recovery identity: age1… With it, a Job creates the keys and finds what to back up, and a DaemonSet gives Dr
# root on every node. Without it, you write `config.clusters` and the Secret yourself.
recipient: ""

# The content of an AWS credentials file, for the store: --set-file credentials=FILE. Helm keeps it in its record of the release.
# To avoid that, put it into `existingSecret` as the key aws.
credentials: ""

# The content of dr.yaml: docs/reference/configuration.md. Add `store`. keys/NAME is the key NAME of the Secret.
# With `recipient`, the first entry of `clusters` is optional, and changes what the Job has found.
config:
  signing:
    key: keys/signing.key
    trusted: [keys/signing.pub.pem]
  identities: [keys/prover.age]
  service:
    # With `service.tls`, use https://0.0.0.0:8420. The probes and the ServiceMonitor follow this scheme.
    listen: http://0.0.0.0:8420
    login:
      tokenFile: keys/page.token
  state: /var/lib/dr

# A ConfigMap with the key dr.yaml, to use instead of `config`.
existingConfigMap: ""

# The Secret with the keys. No template has a key, so that none is stored in a Helm release. Default: RELEASE-keys
# With `recipient`, the Job writes RELEASE-keys, and this Secret adds your own files.
existingSecret: ""

# The DaemonSet that gives Dr root on every node, in place of the nodes' own SSH. `recipient` turns it on.
nodeAccess:
  # Turns it on without `recipient`, for `ssh: {daemonSet: NAMESPACE/RELEASE-node-access}` in `config`.
  enabled: false
  # Installs nothing else, for a service on a machine outside the cluster.
  only: false
  resources:
    requests: {cpu: 10m, memory: 32Mi}

# More than one instance needs `config.service.database`. Each then runs on its own node, without a persistent volume.
replicas: 1

serviceAccount:
  create: true
  # Default: RELEASE-export
  name: ""
  annotations: {}

rbac:
  # Lets the account get and list the built-in types, except Secrets. Turn it off unless a cluster has `objects.inCluster: true`.
  create: true
  # Your custom types, as `dr-service rbac` lists them: [{apiGroups: [cert-manager.io], resources: [certificates]}]
  extraRules: []

persistence:
  # Without a volume, a restart loses pauses and the state of alerts, but no backup, and the service can move to any node.
  # Default: false with `recipient`, unless `storageClass` is set; otherwise true.
  enabled: null
  # A proof needs 17 times the etcd database, 15 times the stored SQL, and 512 MiB.
  size: 20Gi
  # Default: the cluster's default class.
  storageClass: ""

resources:
  requests: {cpu: 100m, memory: 256Mi}
  # The nightly proof starts a whole cluster next to the service.
  limits: {memory: 4Gi}

networkPolicy:
  enabled: true
  # The namespaces that may reach the web interface and the metrics, such as those of your ingress controller and Prometheus.
  namespaceLabels: {dr-access: "yes"}
  # More ports that the service may connect to: [{port: 8333}]. For a server in the cluster, use its pod port.
  extraEgressPorts: []
  # Allows the link-local endpoint that gives the pod its AWS credentials: none, podIdentity (EKS Pod Identity) or instanceRole.
  awsCredentials: none

# These two need the Prometheus operator. Set `labels` to what your Prometheus selects.
serviceMonitor:
  enabled: false
  labels: {}
  interval: 1m
  tlsConfig: {}
prometheusRule:
  enabled: false
  labels: {}

nodeSelector: {}
tolerations: []
extraEnv: []
# For a store in a directory, or for other versions of the servers that proofs use.
extraVolumes: []
extraVolumeMounts: []
