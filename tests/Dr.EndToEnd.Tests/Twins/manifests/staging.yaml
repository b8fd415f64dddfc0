# The manifests of another site. They change objects of Helm and of both kinds of apply, and add others.
apiVersion: v1
kind: ConfigMap
metadata: {name: web-settings, labels: {tier: front}}
data: {version: staging, debug: "true"}
---
apiVersion: v1
kind: Service
metadata: {name: web-service, labels: {tier: front}}
spec:
  type: ClusterIP
  selector: {app: staging}
  ports: [{name: http, port: 80}]
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: staging-scaler, labels: {tier: front}}
spec:
  minReplicas: 2
  maxReplicas: 2
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web-server}
---
apiVersion: v1
kind: Secret
metadata: {name: worker-login, labels: {tier: middle}}
stringData: {password: staging-password, user: tester}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: queue-worker, labels: {tier: middle}}
spec:
  replicas: 2
  selector: {matchLabels: {app: worker}}
  template:
    metadata: {labels: {app: worker}}
    spec:
      terminationGracePeriodSeconds: 0
      containers: [{name: main, image: "worker:staging"}, {name: debugger, image: debugger}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: staging-mailer, labels: {tier: middle}}
spec:
  selector: {matchLabels: {app: mailer}}
  template:
    metadata: {labels: {app: mailer}}
    spec:
      terminationGracePeriodSeconds: 0
      containers: [{name: main, image: mailer}]
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: staging-closed, labels: {tier: middle}}
spec: {podSelector: {}, policyTypes: [Ingress]}
---
apiVersion: v1
kind: Secret
metadata: {name: staging-login, labels: {tier: back}}
stringData: {password: staging-password}
---
apiVersion: $NAME.example/v1
kind: Basket
metadata: {name: blue-basket, labels: {tier: back}}
spec: {items: 0, site: staging}
---
apiVersion: $NAME.example/v1
kind: Basket
metadata: {name: staging-basket, labels: {tier: back}}
spec: {items: 0}
