# The node of each claim. Its volume is the directory /srv/NAMESPACE/CLAIM.
nodes:
  gitea: node1
  postgres: node2
# If it is set, the claims get their volumes from this class instead.
storageClass: ""
# Whether the first installation generates the password of the database.
generatePassword: false
nodePort: 30300
# An upgrade to version 2 deletes the rows of all attachments. With nodes.attachments, new ones are stored on that claim.
version: 1
# Whether each pod logs its version and that of its data in /var/log/versions on its node.
witness: false
