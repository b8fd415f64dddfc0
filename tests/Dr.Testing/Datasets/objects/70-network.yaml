apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: by-host, namespace: shop, annotations: {nginx.ingress.kubernetes.io/rewrite-target: "/$2"}}
spec:
  ingressClassName: nginx
  tls: [{hosts: [www.shop.example, api.shop.example], secretName: shop-tls}, {hosts: ["*.wild.example"]}]
  rules:
  - host: www.shop.example
    http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {name: http}}}}]}
  - host: "*.wild.example"
    http: {paths: [{path: /, pathType: ImplementationSpecific, backend: {service: {name: web, port: {number: 80}}}}]}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: by-url, namespace: shop}
spec:
  defaultBackend: {service: {name: web, port: {number: 80}}}
  rules:
  - http:
      paths:
      - {path: /cart, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}
      - {path: /pay, pathType: Exact, backend: {service: {name: payments, port: {number: 443}}}}
      - {path: /basket, pathType: Prefix, backend: {resource: {apiGroup: shop.example, kind: Basket, name: full}}}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: db-only-from-shop, namespace: shop-data}
spec:
  podSelector: {matchLabels: {app: orders-db}}
  policyTypes: [Ingress, Egress]
  ingress:
  - from:
    - namespaceSelector: {matchLabels: {team: front}}
      podSelector: {matchExpressions: [{key: tier, operator: In, values: [front]}]}
    - ipBlock: {cidr: 192.0.2.0/24, except: [192.0.2.128/25]}
    ports: [{protocol: TCP, port: 3306}, {protocol: TCP, port: mysql}]
  egress: [{}]
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: deny-all, namespace: shop-data}
spec: {podSelector: {}, policyTypes: [Ingress]}
