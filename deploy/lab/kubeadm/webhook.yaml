# An admission webhook that every new pod and every change of a node needs, and that itself runs in a pod. It rejects the name "forbidden".
apiVersion: v1
kind: Namespace
metadata: {name: policy}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: guard, namespace: policy}
data:
  review: |
    while read -r name value && [ -n "$value" ]; do [ "${name,,}" != content-length: ] || length=${value%?}; done
    read -rN "$length" review
    [[ $review =~ \"uid\":(\"[^\"]*\") ]] && allowed=true
    [[ $review != *'"name":"forbidden"'* ]] || allowed=false
    printf 'HTTP/1.0 200 OK\r\nContent-Type: application/json\r\n\r\n'
    echo "{\"apiVersion\":\"admission.k8s.io/v1\",\"kind\":\"AdmissionReview\",\"response\":{\"uid\":${BASH_REMATCH[1]},\"allowed\":$allowed}}"
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: guard, namespace: policy}
spec:
  selector: {matchLabels: {app: guard}}
  template:
    metadata: {labels: {app: guard}}
    spec:
      terminationGracePeriodSeconds: 1
      nodeSelector: {node-role.kubernetes.io/control-plane: ""}
      tolerations: [{key: node-role.kubernetes.io/control-plane, operator: Exists}]
      containers:
        - name: guard
          image: lab.invalid/busybox:1
          imagePullPolicy: Never
          # The image has no TLS server, so the pod runs the machine's.
          command: [chroot, /host, /usr/bin/socat, "OPENSSL-LISTEN:8443,fork,reuseaddr,backlog=64,verify=0,cert=/mnt/tls.crt,key=/mnt/tls.key", "EXEC:/usr/bin/bash /mnt/review"]
          readinessProbe: {tcpSocket: {port: 8443}, periodSeconds: 2}
          volumeMounts:
            - {name: usr, mountPath: /host/usr, readOnly: true}
            - {name: lib, mountPath: /host/lib, readOnly: true}
            - {name: lib64, mountPath: /host/lib64, readOnly: true}
            - {name: files, mountPath: /host/mnt}
      volumes:
        - {name: usr, hostPath: {path: /usr}}
        - {name: lib, hostPath: {path: /usr/lib}}
        - {name: lib64, hostPath: {path: /usr/lib64}}
        - {name: files, projected: {sources: [{configMap: {name: guard}}, {secret: {name: guard}}]}}
---
apiVersion: v1
kind: Service
metadata: {name: guard, namespace: policy}
spec: {selector: {app: guard}, ports: [{port: 443, targetPort: 8443}]}
