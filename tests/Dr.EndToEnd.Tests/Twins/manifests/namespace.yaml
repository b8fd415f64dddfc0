apiVersion: v1
kind: Namespace
metadata:
  name: $NAME
  labels: {version: "$VERSION", only-in-$VERSION: present}
