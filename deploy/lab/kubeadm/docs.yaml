# A small application whose image no node has, for the screens of failed restores.
apiVersion: v1
kind: Namespace
metadata: {name: docs}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: pages, namespace: docs}
data: {index: Welcome}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: settings, namespace: docs}
data: {theme: light}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web, namespace: docs}
spec:
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      terminationGracePeriodSeconds: 1
      containers:
        - {name: web, image: "registry.invalid/web:1", imagePullPolicy: Never}
