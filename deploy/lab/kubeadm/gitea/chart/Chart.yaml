apiVersion: v2
name: gitea
description: Gitea and PostgreSQL, each with a local volume on its own node.
version: 1.0.0
