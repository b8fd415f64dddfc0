{{- if include "dr.hasService" . }}
{{- if .Values.networkPolicy.enabled }}
# Allows only the traffic listed here, to and from the service. The kubelet's probes are always allowed.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "dr.service" . }}
  namespace: {{ .Release.Namespace }}
spec:
  podSelector:
    matchLabels: {app: {{ include "dr.service" . }}}
  policyTypes: [Ingress, Egress]
  ingress:
    # your ingress controller and your Prometheus: give their namespaces these labels
    - from:
        - namespaceSelector:
            matchLabels: {{- toYaml .Values.networkPolicy.namespaceLabels | nindent 14 }}
      ports:
        - {port: http}
  egress:
    - ports:
        - {port: 53, protocol: UDP}
        - {port: 53}
        - {port: 443}     # the store, the API server as pods see it, a chat service, an OpenID provider
        - {port: 9000}    # the store, if it is MinIO
        - {port: 7480}    # the store, if it is Ceph's gateway
        - {port: 6443}    # the API server itself
        - {port: 2379}    # etcd
        - {port: 3306}    # Rancher's database
        - {port: 5432}    # the schedule's database, for several instances
        - {port: 22}      # machines whose keys are captured
        - {port: 25}      # SMTP, for alerts by mail
        - {port: 587}     # SMTP with authentication
        - {port: 465}     # SMTP with `tls: implicit`
        - {port: 9093}    # Alertmanager, if it receives alerts
        - {port: 4317}    # an OpenTelemetry collector, over gRPC
        - {port: 4318}    # an OpenTelemetry collector, over HTTP
        {{- with .Values.networkPolicy.extraEgressPorts }}{{ toYaml . | nindent 8 }}{{ end }}
    {{- if include "dr.hasNodeAccess" . }}
    - to:
        - podSelector:
            matchLabels: {app: {{ .Release.Name }}-node-access}
      ports:
        - {port: 2222}
    {{- end }}
    {{- $blocks := dict "podIdentity" (list "169.254.170.23/32" "fd00:ec2::23/128") "instanceRole" (list "169.254.169.254/32" "fd00:ec2::254/128") }}
    {{- with get $blocks .Values.networkPolicy.awsCredentials }}
    # AWS credentials for the store
    - to:
        {{- range . }}
        - ipBlock: {cidr: {{ quote . }}}
        {{- end }}
      ports:
        - {port: 80}
    {{- end }}
{{- end }}
{{- end }}
