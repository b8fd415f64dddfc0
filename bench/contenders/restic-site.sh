#!/usr/bin/env bash
# One phase of a night with stock restic: one repository, a cache that is kept, and no SSH. Runs in the site of bench/site.sh.
# Usage: restic-site.sh setup|backup|prove|prune|restore
set -euo pipefail

# Without the region, each run would ask for it.
export RESTIC_REPOSITORY=s3:http://127.0.0.1:9001/stock RESTIC_PASSWORD=benchmark RESTIC_CACHE_DIR=/mnt/restic-cache AWS_DEFAULT_REGION=us-east-1

# folders [KIND]
folders() { awk -v kind="${1:-}" 'kind == "" || $4 == kind { print "/mnt/nodes/" $3 "/" $2 }' claims.tsv; }

# Like Dr's proof, these take no lock.
restore() { restic restore --quiet --no-lock --path "$1" latest --target restored "${@:2}"; }
list() { restic ls --no-lock --path "$1" latest; }

prove() {
  local all folder file index day=$((EPOCHSECONDS / 86400))
  # Dr also reads all data of a site below 1 GiB.
  restic check --no-lock --with-cache --read-data-subset=1/1
  for folder in $(folders sqlite); do
    restore "$folder" --include '*.db'
    for file in "restored$folder"/*.db; do [ "$(sqlite3 "$file" 'PRAGMA integrity_check')" = ok ]; done
  done
  rm -r restored
  # The three volumes that Dr takes its sample from today.
  mapfile -t all < <(folders)
  for index in 0 1 2; do
    folder="${all[(day * 3 + index) % ${#all[@]}]}"
    list "$folder" | awk '/[.](bin|db)$/ && count++ < 200' >sample
    restore "$folder" --include-file sample
  done
  rm -r restored
}

# One run for each claim, with the nodes side by side.
restore_all() {
  local node processes=() process
  for node in 1 2 3 4; do
    folders | grep "^/mnt/nodes/$node/" | while read -r folder; do restore "$folder" --verify; done &
    processes+=($!)
  done
  for process in "${processes[@]}"; do wait "$process"; done
}

case "$1" in
  setup)
    restic init
    folders | xargs -n 1 -P 4 restic backup --quiet
    # A repository that is pruned every night has no small index file for each backup.
    restic repair index
    ;;
  backup) folders | xargs -n 1 restic backup --quiet ;;
  prove) prove ;;
  restore) restore_all ;;
  prune) restic forget --quiet --keep-last 1 --prune ;;
esac
