#!/usr/bin/env bash
# Like mydumper-plain.sh, with mydumper's own compression.
set -euo pipefail
"$MARIADB/mydumper" --user root --host "$HOST" --database cattle --threads 4 --rows 25000 --triggers --routines --events \
  --compress --outputdir "$STORE/dump"
