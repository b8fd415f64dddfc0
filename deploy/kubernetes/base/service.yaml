# Generated from deploy/helm by eng/manifests.sh.
---
apiVersion: v1
kind: Service
metadata:
  name: dr-service
  namespace: dr-system
  labels: {app: dr-service}
spec:
  selector: {app: dr-service}
  ports:
    - {name: http, port: 80, targetPort: http, protocol: TCP}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: dr-service
  namespace: dr-system
  labels: {app: dr-service}
spec:
  replicas: 1
  strategy: {type: Recreate}    # only one instance may use the state folder
  selector:
    matchLabels: {app: dr-service}
  template:
    metadata:
      labels: {app: dr-service}
    spec:
      serviceAccountName: dr-export
      terminationGracePeriodSeconds: 120
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: dr-service
          image: "dr:latest"
          args: [run, --config, /etc/dr/dr.yaml]
          env:
            # only this pod uses the secrets folder, and its group may read the files
            - {name: CREDENTIALS_DIRECTORY, value: /etc/dr/keys}
            - {name: AWS_SHARED_CREDENTIALS_FILE, value: /etc/dr/keys/aws}
          ports:
            - {name: http, containerPort: 8420, protocol: TCP}
          startupProbe:
            httpGet: {path: /healthz, port: http, scheme: HTTP}
            failureThreshold: 30
            periodSeconds: 2
          livenessProbe:
            httpGet: {path: /healthz, port: http, scheme: HTTP}
            periodSeconds: 30
            timeoutSeconds: 5
          readinessProbe:
            httpGet: {path: /readyz, port: http, scheme: HTTP}
            periodSeconds: 10
            timeoutSeconds: 5
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          resources:
            limits:
              memory: 4Gi
            requests:
              cpu: 100m
              memory: 256Mi
          volumeMounts:
            - {name: configuration, mountPath: /etc/dr/dr.yaml, subPath: dr.yaml, readOnly: true}
            - {name: keys, mountPath: /etc/dr/keys, readOnly: true}
            - {name: state, mountPath: /var/lib/dr}
            - {name: temporary, mountPath: /tmp}
      volumes:
        - name: configuration
          configMap: {name: dr}
        - name: keys
          secret: {secretName: dr-keys, defaultMode: 0440}
        - name: state
          persistentVolumeClaim: {claimName: dr-state}
        - name: temporary
          emptyDir: {}
