apiVersion: shop.example.com/v1
kind: Offer
metadata: { namespace: shop, name: winter }
spec: { percent: 20, until: "2027-02-28" }
---
apiVersion: v1
kind: Secret
metadata: { namespace: shop, name: database }
stringData: { password: never-exported }
---
apiVersion: v1
kind: ConfigMap
metadata: { namespace: shop, name: web }
data:
  nginx.conf: |
    server {
      listen 8080;
      location / { proxy_pass http://127.0.0.1:3000; }
    }
---
apiVersion: apps/v1
kind: Deployment
metadata: { namespace: shop, name: web, labels: { app: web } }
spec:
  replicas: 3
  strategy: { type: RollingUpdate, rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } }
  selector: { matchLabels: { app: web } }
  template:
    metadata: { labels: { app: web } }
    spec:
      serviceAccountName: web
      containers:
        - name: web
          image: nginx:1.25
          ports: [{ name: http, containerPort: 8080, protocol: TCP }]
          env:
            - { name: DATABASE_PASSWORD, valueFrom: { secretKeyRef: { name: database, key: password } } }
          readinessProbe: { httpGet: { path: /ready, port: http } }
          livenessProbe: { tcpSocket: { port: http }, initialDelaySeconds: 10 }
          volumeMounts: [{ name: config, mountPath: /etc/nginx/conf.d }]
      volumes:
        - { name: config, configMap: { name: web } }
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { namespace: shop, name: cart }
spec:
  serviceName: cart
  replicas: 2
  selector: { matchLabels: { app: cart } }
  template:
    metadata: { labels: { app: cart } }
    spec:
      containers:
        - { name: redis, image: "redis:7", volumeMounts: [{ name: data, mountPath: /data }] }
  volumeClaimTemplates:
    - metadata: { name: data }
      spec: { storageClassName: fast, accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
---
apiVersion: v1
kind: Service
metadata: { namespace: shop, name: web }
spec:
  type: NodePort
  selector: { app: web }
  ports: [{ name: http, port: 80, targetPort: http, protocol: TCP, nodePort: 30080 }]
---
apiVersion: v1
kind: Service
metadata: { namespace: shop, name: cart }
spec:
  clusterIP: None
  selector: { app: cart }
  ports: [{ name: redis, port: 6379, protocol: TCP }]
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: { namespace: shop, name: web }
spec:
  tls: [{ hosts: [shop.example.com], secretName: shop-tls }]
  rules:
    - host: shop.example.com
      http:
        paths:
          - { path: /, pathType: Prefix, backend: { service: { name: web, port: { name: http } } } }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { namespace: shop, name: web }
spec: { minAvailable: 2, selector: { matchLabels: { app: web } } }
---
apiVersion: batch/v1
kind: CronJob
metadata: { namespace: shop, name: bill }
spec:
  schedule: "0 3 * * *"
  jobTemplate:
    spec:
      template:
        spec:
          restartPolicy: OnFailure
          containers: [{ name: bill, image: "busybox:1.36", command: [sh, -c, "echo bill"] }]
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: { namespace: shop, name: cart-from-web }
spec:
  podSelector: { matchLabels: { app: cart } }
  ingress: [{ from: [{ podSelector: { matchLabels: { app: web } } }] }]
