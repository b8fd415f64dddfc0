# shellcheck shell=bash
# Sourced by site.sh. The volumes data and media each have the SQLite database of ledger.py, which is written all the time.

LEDGER="$(dirname "${BASH_SOURCE[0]}")/ledger.py"
declare -A JOURNAL_MODE=([data]=WAL [media]=DELETE)

# ledger VOLUME COMMAND
ledger() { python3 -IS "$LEDGER" "volumes/$1/ledger.db" "$2"; }

# A hidden volume is empty, and stays so.
needs_ledger() { [ -n "${JOURNAL_MODE[$1]:-}" ] && [ -n "$(read_files "$1")" ]; }

# check_ledger VOLUME: prints what SQLite finds wrong.
check_ledger() { ! needs_ledger "$1" || ledger "$1" check; }

# start_ledger VOLUME: creates the database if it is missing, or if an interrupted restore has left only a part of it.
start_ledger() {
  needs_ledger "$1" || return 0
  if [ -n "$(check_ledger "$1")" ]; then
    python3 -IS "$LEDGER" volumes/new.db create "${JOURNAL_MODE[$1]}"
    rm -f "volumes/$1"/ledger.db-*
    mv volumes/new.db "volumes/$1/ledger.db"
  fi
  spawn "ledger-$1" python3 -IS "$LEDGER" "volumes/$1/ledger.db" write
}

# stop_ledger VOLUME: fails if the application has ended by itself.
stop_ledger() { [ ! -e "ledger-$1.pid" ] || { stop "ledger-$1" && rm "ledger-$1.pid"; }; }

has_committed_since() { [ "$(ledger "$1" count)" -gt "$2" ]; }

# await_ledgers: fails if a lock was left behind, or an application has ended.
await_ledgers() {
  local volume commits
  for volume in "${!JOURNAL_MODE[@]}"; do
    needs_ledger "$volume" || continue
    commits="$(ledger "$volume" count)"
    await has_committed_since "$volume" "$commits"
  done
}
