# several containers over shared volumes, each probe with each kind of handler
apiVersion: v1
kind: Pod
metadata: {name: two-in-one, namespace: shop, labels: {app: pair}}
spec:
  restartPolicy: Always
  hostAliases: [{ip: 192.0.2.7, hostnames: [legacy, legacy.shop.example]}]
  dnsPolicy: None
  dnsConfig: {nameservers: [192.0.2.53], searches: [shop.example], options: [{name: ndots, value: "2"}, {name: edns0}]}
  shareProcessNamespace: true
  securityContext: {sysctls: [{name: net.ipv4.ip_forward, value: "1"}]}
  initContainers: [{name: fetch, image: "registry.shop.example/fetch:1", volumeMounts: [{name: shared, mountPath: /out}]}]
  containers:
  - name: writer
    image: registry.shop.example/writer:1
    livenessProbe: {exec: {command: [cat, /out/alive]}}
    readinessProbe: {httpGet: {path: /ready, port: 9000, scheme: HTTPS, host: ready.shop.example}}
    volumeMounts: [{name: shared, mountPath: /out}, {name: fast, mountPath: /scratch}]
  - name: reader
    image: registry.shop.example/reader:1
    imagePullPolicy: Always
    ports: [{containerPort: 9000, hostPort: 19000, hostIP: 127.0.0.1}]
    livenessProbe: {tcpSocket: {port: 9000}, timeoutSeconds: 3}
    readinessProbe: {exec: {command: [test, -s, /in/data]}, successThreshold: 2}
    volumeMounts: [{name: shared, mountPath: /in, readOnly: true}]
    stdin: true
    tty: true
    terminationMessagePolicy: FallbackToLogsOnError
  volumes:
  - {name: shared, emptyDir: {}}
  - {name: fast, emptyDir: {medium: Memory, sizeLimit: 64Mi}}
---
apiVersion: v1
kind: Pod
metadata: {name: on-the-host, namespace: shop}
spec:
  restartPolicy: OnFailure
  hostNetwork: true
  hostIPC: true
  hostPID: true
  serviceAccountName: web
  securityContext: {fsGroup: 2000, runAsGroup: 3000, supplementalGroups: [4000], seccompProfile: {type: RuntimeDefault}}
  containers: [{name: tool, image: "registry.shop.example/tool:1", securityContext: {privileged: true, seLinuxOptions: {level: "s0:c123,c456"}}}]
---
apiVersion: v1
kind: Pod
metadata: {name: once, namespace: shop}
spec:
  restartPolicy: Never
  activeDeadlineSeconds: 60
  automountServiceAccountToken: false
  containers: [{name: once, image: "registry.shop.example/once:1", resources: {limits: {cpu: 100m, memory: 32Mi}}}]
  volumes: [{name: claim, persistentVolumeClaim: {claimName: orders, readOnly: true}}, {name: secret, secret: {secretName: once-key, optional: true}}]
---
apiVersion: v1
kind: PodTemplate
metadata: {name: blueprint, namespace: shop}
template:
  metadata: {labels: {from: blueprint}}
  spec: {containers: [{name: any, image: "registry.shop.example/any:1"}]}
