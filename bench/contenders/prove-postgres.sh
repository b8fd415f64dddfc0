#!/usr/bin/env bash
# Restores the PostgreSQL in the only point of a store, starts it, and checks it with the options that Dr uses. Needs root.
# Usage: prove-postgres.sh CLUSTER-FOLDER IDENTITY
set -euo pipefail

point="$(echo "$1"/points/*)"
snapshot="$(jq -r '.sources.volumes.snapshots[0] | "\(.snapshot):\(.snapshotPath)/\(.databases[0].path)"' "$point/manifest.json")"
repository="$(jq -r '.sources.volumes.snapshots[0].repository' "$point/manifest.json")"
programs="/usr/lib/postgresql/$(jq -r '.sources.volumes.snapshots[0].databases[0].version' "$point/manifest.json")/bin"
work="$(mktemp -d -p /var/tmp)"
trap 'rm -rf "$work"' EXIT
as_nobody() { setpriv --reuid 65534 --regid 65534 --clear-groups env -C "$work" "$programs/$1" "${@:2}"; }

restic --repo "$1/$repository" --password-file <(age -d -i "$2" "$point/volumes/password.zst.age" | zstd -d) \
  --no-lock --no-cache --quiet restore "$snapshot" --target "$work/data"
echo 'local all all trust' >"$work/data/pg_hba.conf"
chown -R 65534:65534 "$work"
chmod 700 "$work/data"
as_nobody pg_ctl -D data -l log -s -t 3600 -o "-k $work -c listen_addresses= -c fsync=off -c maintenance_work_mem=256MB" start
as_nobody pg_amcheck -h "$work" -U postgres --all --install-missing --heapallindexed --jobs=2
as_nobody pg_ctl -D data -s -m immediate stop
