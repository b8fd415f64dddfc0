apiVersion: apps/v1
kind: Deployment
metadata: {name: web, namespace: shop, labels: {app: web}, annotations: {kubernetes.io/change-cause: "image 1.4.2"}}
spec:
  replicas: 3
  revisionHistoryLimit: 4
  minReadySeconds: 5
  progressDeadlineSeconds: 300
  paused: false
  strategy: {type: RollingUpdate, rollingUpdate: {maxSurge: 25%, maxUnavailable: 1}}
  selector:
    matchLabels: {app: web}
    matchExpressions:
    - {key: tier, operator: In, values: [front, edge]}
    - {key: canary, operator: DoesNotExist}
  template:
    metadata: {labels: {app: web, tier: front}, annotations: {prometheus.io/scrape: "true"}}
    spec:
      serviceAccountName: web
      imagePullSecrets: [{name: registry-login}]
      priorityClassName: shop-critical
      terminationGracePeriodSeconds: 45
      topologySpreadConstraints:
      - {maxSkew: 1, topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: ScheduleAnyway, labelSelector: {matchLabels: {app: web}}}
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - weight: 50
            podAffinityTerm: {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: web}}}
      containers:
      - name: web
        image: registry.shop.example/web:1.4.2
        args: ["--listen=:8080", "--log=$(LOG_LEVEL)"]
        ports: [{name: http, containerPort: 8080}, {containerPort: 5353, protocol: UDP}]
        env:
        - {name: LOG_LEVEL, valueFrom: {configMapKeyRef: {name: web, key: LOG_LEVEL}}}
        - {name: DB_PASSWORD, valueFrom: {secretKeyRef: {name: db-login, key: password}}}
        - {name: MAYBE, valueFrom: {secretKeyRef: {name: may-be-missing, key: value, optional: true}}}
        - {name: NODE, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
        - {name: MEMORY, valueFrom: {resourceFieldRef: {resource: limits.memory, divisor: 1Mi}}}
        - {name: EMPTY, value: ""}
        envFrom: [{prefix: CFG_, configMapRef: {name: empty}}, {secretRef: {name: web-env}}]
        resources: {requests: {cpu: 250m, memory: 128Mi}, limits: {cpu: "1", memory: 256Mi}}
        livenessProbe: {httpGet: {path: "/healthz?full=1", port: http, scheme: HTTP, httpHeaders: [{name: X-Probe, value: live}]}, initialDelaySeconds: 10, periodSeconds: 5}
        readinessProbe: {tcpSocket: {port: 8080}, failureThreshold: 2}
        startupProbe: {exec: {command: [sh, -c, "test -f /tmp/started && exit 0 || exit 1"]}, failureThreshold: 30}
        lifecycle: {preStop: {exec: {command: [sleep, "5"]}}, postStart: {httpGet: {path: /warm, port: 8080}}}
        volumeMounts:
        - {name: data, mountPath: /data, readOnly: true}
        - {name: all, mountPath: /all}
        securityContext: {runAsNonRoot: true, runAsUser: 1000, readOnlyRootFilesystem: true, capabilities: {drop: [ALL], add: [NET_BIND_SERVICE]}}
      volumes:
      - {name: data, configMap: {name: web-data, defaultMode: 0440, items: [{key: logo.png, path: img/logo.png, mode: 0444}]}}
      - name: all
        projected:
          sources:
          - secret: {name: web-tls, items: [{key: tls.crt, path: tls.crt}]}
          - configMap: {name: web, optional: true}
          - downwardAPI: {items: [{path: labels, fieldRef: {fieldPath: metadata.labels}}]}
          - serviceAccountToken: {path: token, audience: payments, expirationSeconds: 7200}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: scaled-to-zero, namespace: shop}
spec:
  replicas: 0
  strategy: {type: Recreate}
  selector: {matchLabels: {app: zero}}
  template:
    metadata: {labels: {app: zero}}
    spec: {containers: [{name: zero, image: "registry.shop.example/zero@sha256:e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855"}]}
---
apiVersion: apps/v1
kind: ReplicaSet
metadata: {name: alone, namespace: shop}
spec:
  replicas: 2
  selector: {matchExpressions: [{key: app, operator: In, values: [alone]}, {key: old, operator: NotIn, values: ["true"]}, {key: app, operator: Exists}]}
  template:
    metadata: {labels: {app: alone}}
    spec: {containers: [{name: alone, image: registry.shop.example/alone:2}]}
---
apiVersion: v1
kind: ReplicationController
metadata: {name: classic, namespace: shop}
spec:
  replicas: 2
  selector: {app: classic}
  template:
    metadata: {labels: {app: classic}}
    spec: {containers: [{name: classic, image: registry.shop.example/classic:1}]}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: orders-db, namespace: shop-data}
spec:
  serviceName: orders-db
  replicas: 3
  podManagementPolicy: Parallel
  updateStrategy: {type: RollingUpdate, rollingUpdate: {partition: 1}}
  selector: {matchLabels: {app: orders-db}}
  template:
    metadata: {labels: {app: orders-db}}
    spec:
      initContainers: [{name: own, image: "registry.shop.example/tools:1", command: [chown, -R, "999", /var/lib/mysql], volumeMounts: [{name: disk, mountPath: /var/lib/mysql}]}]
      containers:
      - name: mysql
        image: registry.shop.example/mysql:5.7
        env: [{name: MYSQL_ROOT_PASSWORD, valueFrom: {secretKeyRef: {name: db-root, key: password}}}]
        ports: [{name: mysql, containerPort: 3306}]
        volumeMounts: [{name: disk, mountPath: /var/lib/mysql, subPath: mysql}]
  volumeClaimTemplates:
  - metadata: {name: disk}
    spec: {accessModes: [ReadWriteOnce], storageClassName: fast, resources: {requests: {storage: 20Gi}}}
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: log-shipper, namespace: shop}
spec:
  selector: {matchLabels: {app: log-shipper}}
  updateStrategy: {type: OnDelete}
  template:
    metadata: {labels: {app: log-shipper}, annotations: {seccomp.security.alpha.kubernetes.io/pod: runtime/default}}
    spec:
      tolerations: [{operator: Exists, effect: NoSchedule}, {key: node.kubernetes.io/not-ready, operator: Exists, effect: NoExecute, tolerationSeconds: 30}]
      nodeSelector: {kubernetes.io/os: linux}
      containers: [{name: ship, image: "registry.shop.example/ship:1", volumeMounts: [{name: logs, mountPath: /var/log, mountPropagation: HostToContainer}]}]
      volumes: [{name: logs, hostPath: {path: /var/log, type: Directory}}]
---
apiVersion: batch/v1
kind: Job
metadata: {name: migrate, namespace: shop-data}
spec:
  completions: 4
  parallelism: 2
  backoffLimit: 3
  activeDeadlineSeconds: 900
  ttlSecondsAfterFinished: 3600
  template:
    spec:
      restartPolicy: OnFailure
      containers: [{name: migrate, image: "registry.shop.example/migrate:7"}]
---
apiVersion: batch/v1
kind: Job
metadata: {name: own-selector, namespace: shop-data}
spec:
  manualSelector: true
  selector: {matchLabels: {job: own-selector}}
  template:
    metadata: {labels: {job: own-selector}}
    spec: {restartPolicy: Never, containers: [{name: work, image: "registry.shop.example/work:1"}]}
