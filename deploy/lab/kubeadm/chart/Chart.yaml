apiVersion: v2
name: shop
description: PostgreSQL on the CSI driver of the tests. An uninstall deletes its claim, and with it the volume.
version: 1.0.0
