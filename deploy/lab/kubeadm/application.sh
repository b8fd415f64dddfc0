#!/usr/bin/env bash
# Adds a namespace with one pod and one volume, /srv/NAME. Each start of the pod logs the entries of that volume in /var/log/starts.
# Usage: application.sh NAME MACHINE hostPath|local MEGABYTES
set -euo pipefail

LAB="$(dirname "${BASH_SOURCE[0]}")/lab"
options=
[ "$3" = local ] || options=', type: DirectoryOrCreate'

"$LAB" ssh "$2" "mkdir -p /srv/$1 && head -c $4MB /dev/urandom >/srv/$1/content"
"$LAB" kubectl apply -f - <<YAML
---
{apiVersion: v1, kind: Namespace, metadata: {name: $1}}
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: $1}
spec:
  capacity: {storage: 2Gi}
  accessModes: [ReadWriteOnce]
  storageClassName: $1
  $3: {path: /srv/$1$options}
  nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [node$2]}]}]}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: app, namespace: $1}
spec:
  selector: {matchLabels: {app: app}}
  template:
    metadata: {labels: {app: app}}
    spec:
      terminationGracePeriodSeconds: 1
      volumes: [{name: log, hostPath: {path: /var/log/starts, type: FileOrCreate}}]
      containers:
        - name: app
          image: lab.invalid/busybox:1
          imagePullPolicy: Never
          command: [sh, -c, 'echo $1 \$(ls /data) >>/starts; exec sleep 1000000']
          volumeMounts: [{name: data, mountPath: /data}, {name: log, mountPath: /starts}]
  volumeClaimTemplates: [{metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], storageClassName: $1, resources: {requests: {storage: 1Gi}}}}]
YAML
"$LAB" kubectl -n "$1" rollout status statefulset/app --timeout=5m
