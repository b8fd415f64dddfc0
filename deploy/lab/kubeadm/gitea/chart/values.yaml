# The node of each claim. Its volume is the directory /srv/NAMESPACE/CLAIM.
nodes:
  gitea: node1
  postgres: node2
nodePort: 30300
