# The default class of a cluster that replaces a lost one, on the CSI driver of tests/Dr.CsiDriver.
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: standard, annotations: {storageclass.kubernetes.io/is-default-class: "true"}}
provisioner: csi.lab.invalid
volumeBindingMode: WaitForFirstConsumer
