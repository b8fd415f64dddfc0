#!/usr/bin/env bash
# A typical script: one consistent dump, compressed and encrypted in one pipe. One thread reads, and nothing is verified.
set -euo pipefail
"$MARIADB/mariadb-dump" --no-defaults --user=root --host="$HOST" --single-transaction --quick --hex-blob \
  --routines --triggers --events cattle | zstd -q -3 | age -r "$RECIPIENT" >"$STORE/cattle.sql.zst.age"
