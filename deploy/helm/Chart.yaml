apiVersion: v2
name: dr
description: Backup and disaster recovery for Kubernetes and Rancher clusters
type: application
# The version of the chart. `image.tag` selects the version of Dr.
version: 0.1.0
kubeVersion: ">=1.20.0-0"
