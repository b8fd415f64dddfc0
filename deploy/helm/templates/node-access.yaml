{{- if include "dr.hasNodeAccess" . }}
{{- $name := printf "%s-node-access" .Release.Name }}
{{- /* `dr-service init --discover` creates the account of a service outside the cluster. */}}
{{- $account := ternary (printf "%s, namespace: %s" (include "dr.account" .) .Release.Namespace) "dr-export, namespace: dr-system" (not (empty (include "dr.hasService" .))) }}
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
spec:
  selector:
    matchLabels: {app: {{ $name }}}
  minReadySeconds: 5
  updateStrategy:
    # A node keeps its pod until the next one runs. A node that is down, or lacks the image, does not hold up the others.
    rollingUpdate: {maxSurge: 100%, maxUnavailable: 0}
  template:
    metadata:
      labels: {app: {{ $name }}}
    spec:
      hostPID: true
      automountServiceAccountToken: false
      enableServiceLinks: false
      nodeSelector: {kubernetes.io/os: linux}
      tolerations: [{operator: Exists}]
      terminationGracePeriodSeconds: 2
      {{- with .Values.imagePullSecrets }}
      imagePullSecrets: {{- toYaml . | nindent 8 }}
      {{- end }}
      containers:
        - name: sshd
          image: {{ include "dr.image" . | quote }}
          {{- with .Values.image.pullPolicy }}
          imagePullPolicy: {{ . }}
          {{- end }}
          command: [/opt/dr/deploy/container/node-access/start]
          workingDir: /
          env:
            - {name: NODE_NAME, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
            - {name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
          ports:
            - {name: ssh, containerPort: 2222, protocol: TCP}
          terminationMessagePolicy: FallbackToLogsOnError
          securityContext:
            privileged: true
            runAsUser: 0
            runAsGroup: 0
            readOnlyRootFilesystem: true
          resources: {{- toYaml ((.Values.nodeAccess).resources | default dict) | nindent 12 }}
          volumeMounts:
            - {name: keys, mountPath: /etc/dr-node-access, readOnly: true}
            - {name: run, mountPath: /run}
      volumes:
        - name: keys
          secret:
            secretName: {{ $name }}
            defaultMode: 0400
            # Dr's private key stays off the nodes.
            items: [{key: host, path: host}, {key: client.pub, path: client.pub}]
        - {name: run, emptyDir: {medium: Memory}}
---
# Only Dr's own pods may connect. Other machines go through the API server, which needs the Role below.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
spec:
  podSelector:
    matchLabels: {app: {{ $name }}}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchExpressions:
              - {key: app, operator: In, values: [{{ include "dr.service" . }}, {{ .Release.Name }}-setup]}
      ports:
        - {port: 2222}
---
# An account with this role is root on every node.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
rules:
  - {apiGroups: [""], resources: [secrets], resourceNames: [{{ $name }}], verbs: [get]}
  - {apiGroups: [""], resources: [pods], verbs: [list]}
  {{- if not (include "dr.hasService" .) }}
  - {apiGroups: [""], resources: [pods/portforward], verbs: [get, create]}
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}}
subjects: [{kind: ServiceAccount, name: {{ $account }}}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: {{ $name }}}
rules:
  - {apiGroups: [""], resources: [nodes], verbs: [get, list]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: {{ $name }}}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ $name }}}
subjects: [{kind: ServiceAccount, name: {{ $account }}}]
{{- end }}
