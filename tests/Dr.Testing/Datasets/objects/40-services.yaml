apiVersion: v1
kind: Service
metadata: {name: web, namespace: shop, labels: {app: web}}
spec:
  clusterIP: 10.96.44.10
  selector: {app: web, tier: front}
  ports:
  - {name: http, port: 80, targetPort: http}
  - {name: dns-udp, port: 53, targetPort: 5353, protocol: UDP}
  - {name: dns-tcp, port: 53, targetPort: 5353, protocol: TCP}
  sessionAffinity: ClientIP
  sessionAffinityConfig: {clientIP: {timeoutSeconds: 600}}
---
apiVersion: v1
kind: Service
metadata: {name: orders-db, namespace: shop-data}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: orders-db}
  ports: [{name: mysql, port: 3306}]
---
apiVersion: v1
kind: Service
metadata: {name: web-nodes, namespace: shop}
spec:
  type: NodePort
  externalTrafficPolicy: Cluster
  externalIPs: [192.0.2.80]
  selector: {app: web}
  ports: [{name: http, port: 80, targetPort: 8080, nodePort: 30080}]
---
apiVersion: v1
kind: Service
metadata: {name: web-public, namespace: shop, annotations: {balancer.cloud.example/scheme: internet-facing}}
spec:
  type: LoadBalancer
  loadBalancerIP: 192.0.2.81
  loadBalancerSourceRanges: [198.51.100.0/24, 203.0.113.0/24]
  externalTrafficPolicy: Local
  healthCheckNodePort: 31080
  selector: {app: web}
  ports: [{name: https, port: 443, targetPort: 8443, nodePort: 30443, appProtocol: https}]
---
apiVersion: v1
kind: Service
metadata: {name: payments, namespace: shop}
spec: {type: ExternalName, externalName: payments.partner.example}
---
# no selector: the user writes the endpoints
apiVersion: v1
kind: Service
metadata: {name: mainframe, namespace: shop}
spec: {ports: [{port: 3270}]}
---
apiVersion: v1
kind: Endpoints
metadata: {name: mainframe, namespace: shop}
subsets:
- addresses: [{ip: 192.0.2.33}, {ip: 192.0.2.34, hostname: second}]
  ports: [{port: 3270, protocol: TCP}]
