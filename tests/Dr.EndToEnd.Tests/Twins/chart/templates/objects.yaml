apiVersion: v1
kind: ServiceAccount
metadata: {name: web-account, labels: {tier: front}}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: {{ .Release.Name }}-reader}
rules:
  - {apiGroups: [""], resources: [nodes], verbs: [get], resourceNames: [node-{{ .Values.version }}]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: {{ .Release.Name }}-readers}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ .Release.Name }}-reader}
subjects:
  - {kind: ServiceAccount, name: web-account, namespace: {{ .Release.Namespace }}}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: web-settings, labels: {tier: front}}
data:
  version: "{{ .Values.version }}"
  only-in-{{ .Values.version }}: present
---
apiVersion: v1
kind: Secret
metadata: {name: web-login, labels: {tier: front}}
data:
  password: {{ printf "web-password-%v" .Values.version | b64enc }}
  only-in-{{ .Values.version }}: {{ b64enc "present" }}
---
apiVersion: v1
kind: Service
metadata: {name: web-service, labels: {tier: front}}
spec:
  type: {{ if .Values.site }}NodePort{{ else }}ClusterIP{{ end }}
  selector: {app: web}
  ports: [{name: http, port: 80}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web-server, labels: {tier: front}}
spec:
  # Each upgrade makes the controller delete a ReplicaSet, which is not part of a mistake.
  revisionHistoryLimit: 1
  # Without kubelets no pod becomes ready, so a rolling update would never end.
  strategy: {type: Recreate}
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      serviceAccountName: web-account
      terminationGracePeriodSeconds: 0
      containers:
        - name: main
          image: web:{{ .Values.version }}
          envFrom: [{configMapRef: {name: web-settings}}, {secretRef: {name: web-login}}]
          env: [{name: ONLY_IN_{{ .Values.version }}, value: present}]
