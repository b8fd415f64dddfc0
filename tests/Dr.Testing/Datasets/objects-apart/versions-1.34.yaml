# The objects of versions-1.20.yaml as Kubernetes 1.34 takes them. It has no PodSecurityPolicy.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: legacies.old.example}
spec:
  group: old.example
  versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]
  scope: Namespaced
  names: {plural: legacies, singular: legacy, kind: Legacy, listKind: LegacyList}
---
apiVersion: flowcontrol.apiserver.k8s.io/v1
kind: PriorityLevelConfiguration
metadata: {name: backups}
spec:
  type: Limited
  limited: {nominalConcurrencyShares: 5, limitResponse: {type: Queue, queuing: {queues: 8, handSize: 2, queueLengthLimit: 50}}}
---
apiVersion: flowcontrol.apiserver.k8s.io/v1
kind: FlowSchema
metadata: {name: backups}
spec:
  priorityLevelConfiguration: {name: backups}
  matchingPrecedence: 900
  distinguisherMethod: {type: ByUser}
  rules:
  - subjects: [{kind: ServiceAccount, serviceAccount: {name: backup, namespace: shop}}]
    resourceRules: [{verbs: ["*"], apiGroups: ["*"], resources: ["*"], clusterScope: true, namespaces: ["*"]}]
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: mainframe-by-hand, namespace: shop, labels: {kubernetes.io/service-name: mainframe, endpointslice.kubernetes.io/managed-by: ops.shop.example}}
addressType: IPv4
endpoints: [{addresses: [192.0.2.35], conditions: {ready: true}}]
ports: [{port: 3270, protocol: TCP}]
---
apiVersion: batch/v1
kind: CronJob
metadata: {name: nightly-report, namespace: shop-data}
spec:
  schedule: "30 2 * * 1-5"
  concurrencyPolicy: Forbid
  startingDeadlineSeconds: 600
  successfulJobsHistoryLimit: 2
  failedJobsHistoryLimit: 5
  suspend: false
  jobTemplate:
    metadata: {labels: {report: nightly}}
    spec:
      template:
        spec: {restartPolicy: Never, containers: [{name: report, image: "registry.shop.example/report:3", command: [report, --day, yesterday]}]}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: old-style, namespace: shop, annotations: {kubernetes.io/ingress.class: nginx}}
spec:
  rules: [{host: old.shop.example, http: {paths: [{path: /, pathType: ImplementationSpecific, backend: {service: {name: web, port: {number: 80}}}}]}}]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: web, namespace: shop}
spec: {maxUnavailable: 30%, selector: {matchLabels: {app: web}}}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: orders-db, namespace: shop-data}
spec: {minAvailable: 2, selector: {matchLabels: {app: orders-db}}}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: web, namespace: shop}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
  minReplicas: 2
  maxReplicas: 12
  metrics:
  - {type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 70}}}
  - {type: Pods, pods: {metric: {name: orders_per_second}, target: {type: AverageValue, averageValue: 500m}}}
  - {type: External, external: {metric: {name: queue_length, selector: {matchLabels: {queue: orders}}}, target: {type: Value, value: "30"}}}
  behavior:
    scaleDown: {stabilizationWindowSeconds: 120, policies: [{type: Percent, value: 10, periodSeconds: 60}]}
