# The account of volumes.readerKubeconfig that discovery creates. It starts a pod for a claim that no other pod mounts.
# The policy comes before the binding, so that the account never has its rights without it.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: dr-volume-reader}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE, DELETE], resources: [pods]}]
  matchConditions:
    - name: reader
      expression: request.userInfo.username == 'system:serviceaccount:dr-system:dr-volume-reader'
  variables:
    - name: pod
      expression: "request.operation == 'DELETE' ? oldObject : object"
    - name: containers
      expression: variables.pod.spec.containers + variables.pod.spec.?initContainers.orValue([])
  validations:
    - expression: variables.pod.metadata.name.startsWith('dr-read-')
      message: the reader may only create and delete pods named dr-read-*
    - expression: >-
        request.operation == 'DELETE' || variables.pod.spec.?volumes.orValue([]).all(volume,
          volume.?persistentVolumeClaim.readOnly.orValue(false) || has(volume.emptyDir) || has(volume.configMap))
      message: a reader pod may only mount claims read-only, and no Secret, token or directory of its node
    - expression: >-
        request.operation == 'DELETE' || variables.containers.all(container,
          !has(container.envFrom) && !container.?env.orValue([]).exists(entry, entry.?valueFrom.secretKeyRef.hasValue()))
      message: a reader pod may not read Secrets
    - expression: >-
        request.operation == 'DELETE' || !(
          variables.pod.spec.?hostNetwork.orValue(false) || variables.pod.spec.?hostPID.orValue(false)
          || variables.pod.spec.?hostIPC.orValue(false)
          || variables.containers.exists(container,
            container.?securityContext.privileged.orValue(false) || size(container.?securityContext.capabilities.add.orValue([])) > 0))
      message: a reader pod may have no privileges
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: dr-volume-reader}
spec: {policyName: dr-volume-reader, validationActions: [Deny]}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: dr-volume-reader, namespace: dr-system}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: dr-volume-reader}
rules:
  - {apiGroups: [""], resources: [pods], verbs: [create, get, delete]}
  - {apiGroups: [""], resources: [events], verbs: [list]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: dr-volume-reader}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: dr-volume-reader}
subjects: [{kind: ServiceAccount, name: dr-volume-reader, namespace: dr-system}]
