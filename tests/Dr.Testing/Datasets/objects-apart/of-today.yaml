# features that Kubernetes added between 1.20 and 1.34
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: ledgers.shop.example}
spec:
  group: shop.example
  scope: Namespaced
  names: {plural: ledgers, singular: ledger, kind: Ledger, listKind: LedgerList}
  versions:
  - name: v1
    served: true
    storage: true
    selectableFields: [{jsonPath: .spec.currency}]
    schema:
      openAPIV3Schema:
        type: object
        properties:
          spec:
            type: object
            x-kubernetes-validations: [{rule: "self.open <= self.most", message: "too much is open", fieldPath: .open}]
            properties: {currency: {type: string, default: EUR}, open: {type: integer}, most: {type: integer}}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: no-latest.shop.example}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules: [{apiGroups: [apps], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [deployments]}]
  matchConditions: [{name: not-the-platform, expression: "!('system:masters' in request.userInfo.groups)"}]
  variables: [{name: images, expression: "object.spec.template.spec.containers.map(c, c.image)"}]
  validations:
  - {expression: "variables.images.all(i, !i.endsWith(':latest'))", messageExpression: "'latest in ' + object.metadata.name", reason: Forbidden}
  auditAnnotations: [{key: images, valueExpression: "string(size(variables.images))"}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: no-latest.shop.example}
spec:
  policyName: no-latest.shop.example
  validationActions: [Deny, Audit]
  matchResources: {namespaceSelector: {matchLabels: {team: front}}}
---
apiVersion: networking.k8s.io/v1
kind: ServiceCIDR
metadata: {name: second-range}
spec: {cidrs: [10.97.0.0/24]}
---
apiVersion: flowcontrol.apiserver.k8s.io/v1
kind: PriorityLevelConfiguration
metadata: {name: reports}
spec:
  type: Limited
  limited: {nominalConcurrencyShares: 0, lendablePercent: 50, borrowingLimitPercent: 100, limitResponse: {type: Reject}}
---
apiVersion: storage.k8s.io/v1
kind: VolumeAttributesClass
metadata: {name: gold}
driverName: csi.storage.example
parameters: {iops: "5000"}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: attributed, namespace: shop-data}
spec: {accessModes: [ReadWriteOncePod], storageClassName: fast, volumeAttributesClassName: gold, resources: {requests: {storage: 1Gi}}}
---
apiVersion: resource.k8s.io/v1
kind: DeviceClass
metadata: {name: gpu.shop.example}
spec:
  selectors: [{cel: {expression: "device.driver == 'gpu.shop.example'"}}]
---
apiVersion: resource.k8s.io/v1
kind: ResourceClaimTemplate
metadata: {name: one-gpu, namespace: shop}
spec: {spec: {devices: {requests: [{name: gpu, exactly: {deviceClassName: gpu.shop.example, allocationMode: ExactCount, count: 1}}]}}}
---
apiVersion: resource.k8s.io/v1
kind: ResourceClaim
metadata: {name: shared-gpu, namespace: shop}
spec: {devices: {requests: [{name: gpu, firstAvailable: [{name: large, deviceClassName: gpu.shop.example, count: 2}, {name: small, deviceClassName: gpu.shop.example}]}]}}
---
apiVersion: v1
kind: Pod
metadata: {name: of-today, namespace: shop}
spec:
  hostUsers: false
  schedulingGates: [{name: shop.example/wait}]
  os: {name: linux}
  resources: {requests: {cpu: 100m, memory: 64Mi}, limits: {cpu: "1", memory: 128Mi}}
  resourceClaims: [{name: gpu, resourceClaimTemplateName: one-gpu}, {name: shared, resourceClaimName: shared-gpu}]
  securityContext: {appArmorProfile: {type: RuntimeDefault}, supplementalGroupsPolicy: Strict, fsGroupChangePolicy: OnRootMismatch}
  initContainers:
  - {name: sidecar, image: "registry.shop.example/proxy:1", restartPolicy: Always, startupProbe: {grpc: {port: 9000}}}
  containers:
  - name: work
    image: registry.shop.example/work:1
    resizePolicy: [{resourceName: cpu, restartPolicy: NotRequired}, {resourceName: memory, restartPolicy: RestartContainer}]
    resources: {claims: [{name: gpu}]}
    lifecycle: {preStop: {sleep: {seconds: 5}}}
    volumeMounts: [{name: scratch, mountPath: /scratch, recursiveReadOnly: Disabled}]
  volumes:
  - name: scratch
    ephemeral: {volumeClaimTemplate: {spec: {accessModes: [ReadWriteOnce], storageClassName: fast, resources: {requests: {storage: 1Gi}}}}}
---
apiVersion: batch/v1
kind: CronJob
metadata: {name: by-the-clock-of-berlin, namespace: shop-data}
spec:
  schedule: "0 3 * * *"
  timeZone: Europe/Berlin
  jobTemplate:
    spec:
      template: {spec: {restartPolicy: Never, containers: [{name: work, image: "registry.shop.example/work:1"}]}}
---
apiVersion: batch/v1
kind: Job
metadata: {name: indexed, namespace: shop-data}
spec:
  completionMode: Indexed
  completions: 5
  parallelism: 5
  backoffLimitPerIndex: 1
  maxFailedIndexes: 2
  podFailurePolicy: {rules: [{action: FailIndex, onExitCodes: {containerName: work, operator: In, values: [42]}}]}
  successPolicy: {rules: [{succeededIndexes: "0-2", succeededCount: 2}]}
  template: {spec: {restartPolicy: Never, containers: [{name: work, image: "registry.shop.example/work:1"}]}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: numbered, namespace: shop-data}
spec:
  serviceName: orders-db
  replicas: 2
  ordinals: {start: 5}
  minReadySeconds: 10
  persistentVolumeClaimRetentionPolicy: {whenDeleted: Delete, whenScaled: Retain}
  selector: {matchLabels: {app: numbered}}
  template:
    metadata: {labels: {app: numbered}}
    spec:
      topologySpreadConstraints: [{maxSkew: 1, minDomains: 2, topologyKey: zone, whenUnsatisfiable: DoNotSchedule, labelSelector: {matchLabels: {app: numbered}}, matchLabelKeys: [pod-template-hash], nodeTaintsPolicy: Honor}]
      containers: [{name: work, image: "registry.shop.example/work:1"}]
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: by-container, namespace: shop}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
  maxReplicas: 4
  metrics: [{type: ContainerResource, containerResource: {container: web, name: memory, target: {type: AverageValue, averageValue: 200Mi}}}]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: everybody, namespace: shop}
spec: {minAvailable: 1, selector: {}, unhealthyPodEvictionPolicy: AlwaysAllow}
---
apiVersion: v1
kind: Service
metadata: {name: near, namespace: shop}
spec:
  clusterIP: 10.97.0.33
  ipFamilyPolicy: PreferDualStack
  internalTrafficPolicy: Local
  trafficDistribution: PreferClose
  selector: {app: web}
  ports: [{port: 80}]
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: range-of-ports, namespace: shop-data}
spec: {podSelector: {}, egress: [{ports: [{protocol: TCP, port: 30000, endPort: 32000}]}]}
