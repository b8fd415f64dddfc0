# their services do not exist; their selectors match only objects with the label
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: {name: check.shop.example}
webhooks:
- name: check.shop.example
  admissionReviewVersions: [v1, v1beta1]
  sideEffects: None
  failurePolicy: Fail
  matchPolicy: Equivalent
  timeoutSeconds: 3
  namespaceSelector: {matchLabels: {webhook.shop.example/check: "yes"}}
  objectSelector: {matchExpressions: [{key: webhook.shop.example/checked, operator: In, values: [please]}]}
  rules: [{apiGroups: [shop.example, ""], apiVersions: ["*"], operations: [CREATE, UPDATE], resources: ["*"], scope: Namespaced}]
  clientConfig: {service: {namespace: shop, name: not-there-yet, path: /check, port: 443}}
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingWebhookConfiguration
metadata: {name: defaults.shop.example}
webhooks:
- name: defaults.shop.example
  admissionReviewVersions: [v1]
  sideEffects: NoneOnDryRun
  failurePolicy: Ignore
  reinvocationPolicy: IfNeeded
  objectSelector: {matchLabels: {webhook.shop.example/default: please}}
  rules: [{apiGroups: [apps], apiVersions: [v1], operations: [CREATE], resources: [deployments, statefulsets/scale]}]
  clientConfig: {url: "https://defaults.shop.example:8443/mutate"}
