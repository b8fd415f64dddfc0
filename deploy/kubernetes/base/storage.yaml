# Generated from deploy/helm by eng/manifests.sh.
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: dr-state
  namespace: dr-system
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests:
      storage: 20Gi
