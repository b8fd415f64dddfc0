# shellcheck shell=sh
# Replays all WAL of a staged primary, starts a new timeline at its end, and shuts the cluster down cleanly. Runs in its sandbox.
# $1: the lowest number that the new timeline may have
# $2: the oldest segment that the source has never archived, `none`, or `all` if that is unknown
# $3, $4: if receive-wal.sh adds WAL meanwhile, its first two parameters
# $inspects: not empty if inspect.sh precedes it
# The last line of its output has the timeline, the position at which it begins, and the number of prepared transactions.
timeline=$1 waiting=$2 end=${3:-} forks=${4:-}
read -r major <PG_VERSION || exit 1
umask 077

# The restore command only waits until a segment is complete. It then fails, so the server reads that file from pg_wal.
# shellcheck disable=SC2016 # the server's shell expands these
export await_segment='[ ${#file} = 24 ] || exit 1
  echo "${file#????????}" >pg_wal/.dr-wanted
  until [ -e pg_wal/.dr-end ] || { read -r sent <pg_wal/.dr-sent && [ $((0x$sent)) -ge $((0x${file#????????})) ]; }; do
    sleep 0.02
  done 2>/dev/null'

fail() {
  echo "$1" >&2
  exit 1
}

find_programs() {
  own=$(command -v postgres)
  for bin in "${own%/*}" "/usr/lib/postgresql/$major/bin" "/usr/pgsql-$major/bin" "/usr/libexec/postgresql$major" \
    /usr/local/pgsql/bin /opt/bitnami/postgresql/bin; do
    case $("$bin/postgres" --version 2>/dev/null) in
      *") $major"[!0-9]*) [ ! -x "$bin/pg_controldata" ] || return 0 ;;
    esac
  done
  echo "PostgreSQL $major was not found" >&2
  exit 125
}

control() {
  "$bin/pg_controldata" . | sed -n "s/^$1: *//p"
}

position_text() {
  printf %X/%X $(($1 >> 32)) $(($1 % (1 << 32)))
}

history_of() {
  printf 'pg_wal/%08X.history' "$1"
}

# write_history TIMELINE POSITION [REASON]: lets that timeline branch off the current one.
write_history() {
  {
    [ ! -e "$(history_of "$current")" ] || cat "$(history_of "$current")"
    printf '%s\t%s\t%s\n' "$current" "$2" "${3:-restored by Dr}"
  } >"$(history_of "$1")"
}

# The limits stay those of the source, because its replicas must not have lower ones. No archiver runs in single-user mode, so
# archive_mode only marks files for the workload's archiver. With a lower mode, the recovery would remove those that wait.
write_settings() {
  printf '%s\n' \
    "data_directory = '.'" \
    "wal_level = $(control 'wal_level setting')" \
    "wal_log_hints = $(control 'wal_log_hints setting')" \
    "track_commit_timestamp = $(control 'track_commit_timestamp setting')" \
    "max_connections = $(control 'max_connections setting')" \
    "max_worker_processes = $(control 'max_worker_processes setting')" \
    "max_wal_senders = $(control 'max_wal_senders setting')" \
    "max_prepared_transactions = $(control 'max_prepared_xacts setting')" \
    "max_locks_per_transaction = $(control 'max_locks_per_xact setting')" \
    "max_replication_slots = 1000" \
    "min_wal_size = 2GB" \
    "max_wal_size = 2GB" \
    "wal_recycle = off" \
    "fsync = off" \
    "hot_standby = off" \
    "archive_mode = always" \
    "dynamic_shared_memory_type = mmap" \
    "restore_command = '${end:+file=%f; eval \"\$await_segment\"; }exit 1'" \
    "recovery_target_timeline = $((timeline - 1))" \
    "log_line_prefix = ''"
  if [ "$major" -ge 18 ]; then
    printf '%s\n' 'max_active_replication_origins = 1000' 'io_method = sync'
  fi
}

# Of the earlier timelines, only complete segments that the source has not archived still wait. It may have continued the last one.
mark_archived() {
  own=$(printf %08X "$timeline")
  for file in pg_wal/[0-9A-F]*; do
    name=${file#*/}
    status=pg_wal/archive_status/$name
    [ "$name" != "$waiting" ] || waiting=all
    case $name in
      "$own"*) continue ;;
      *.partial) ;;
      *) [ "$waiting" != all ] || [ ! -e "$status.ready" ] || continue ;;
    esac
    rm -f "$status.ready"
    true >"$status.done"
  done
}

# rename_forks OLD NEW: changes the suffix of the files by which a recovery finds the unlogged tables, and empties them.
rename_forks() {
  for file in base/*/*"$1" pg_tblspc/*/*/*/*"$1"; do
    [ ! -e "$file" ] || mv "$file" "${file%"$1"}$2"
  done
}

[ "${major%.*}" -ge 12 ] || fail "Dr recovers PostgreSQL 12 and later, and this is $major"
find_programs
set -e
[ ! -e standby.signal ] || fail 'it became a replica during the backup'
for entry in pg_wal pg_tblspc/*; do
  [ -d "$entry" ] || [ ! -L "$entry" ] || fail "the point does not say on which volume its $entry is"
done

# Such a server has neither an archive nor a replica, and cannot start a timeline.
if [ "$(control 'wal_level setting')" = minimal ]; then
  exit
fi

current=$(control "Latest checkpoint's TimeLineID")
promoted=$(control "Min recovery ending loc's timeline")
[ "$promoted" -le "$current" ] || current=$promoted
for fork in $forks; do
  write_history "${fork%:*}" "$(position_text "${fork#*:}")" 'no recovery target specified'
  current=${fork%:*}
done
for file in pg_wal/[0-9A-F]*.history; do
  name=${file#*/}
  if [ -e "$file" ] && [ $((0x${name%.*})) -gt "$current" ] && [ $((0x${name%.*} + 2)) -gt "$timeline" ]; then
    timeline=$((0x${name%.*} + 2))
  fi
done
[ "$timeline" -gt "$current" ] || timeline=$((current + 1))

# PostgreSQL takes the number after its target timeline. That target is one which begins at a position that is never reached.
[ $((timeline - 1)) = "$current" ] || write_history $((timeline - 1)) FFFFFFFF/0
write_settings >"$HOME/postgresql.conf"
chmod g-w,o= .
rm -f postmaster.pid
[ ! -e postgresql.auto.conf ] || mv postgresql.auto.conf .dr-auto.conf
true >recovery.signal
# At its end, a recovery reads the record of each prepared transaction again.
[ -z "$end" ] || [ "$(control 'max_prepared_xacts setting')" = 0 ] || true >pg_wal/.dr-keep
if [ "$(control 'Database cluster state')" = 'shut down' ] && [ ! -e backup_label ]; then
  rename_forks _init _dr
fi

# The server also shuts down cleanly if it cannot open the database, for example without its locale. Its control file has the result.
{ [ -z "${inspects:-}" ] || cluster_statements; } | "$bin/postgres" --single -D "$HOME" template1 >/dev/null 2>"$HOME/log" || true
if [ "$(control 'Database cluster state') $(control "Latest checkpoint's TimeLineID")" != "shut down $timeline" ]; then
  fail "$(grep -m 1 -E '^(PANIC|FATAL)' "$HOME/log" || echo "the server has ended after: $(tail -n 1 "$HOME/log")")"
fi

position=$(tail -n 1 "$(history_of "$timeline")" | cut -f 2)
if [ -n "$end" ]; then
  # The server takes a damaged record for the end of the WAL.
  [ "$position" = "$(position_text "$end")" ] || fail "its WAL has ended at $position instead of $(position_text "$end")"
  until [ -e pg_wal/.dr-end ]; do
    sleep 0.02
  done
  rm -f pg_wal/.dr-end pg_wal/.dr-keep pg_wal/.dr-sent pg_wal/.dr-wanted
fi
write_history "$timeline" "$position"
[ $((timeline - 1)) = "$current" ] || rm "$(history_of $((timeline - 1)))"
[ -z "${inspects:-}" ] || inspect
[ "$(control 'Database cluster state')" = 'shut down' ] || fail "the server has ended after: $(tail -n 1 "$HOME/log")"
[ ! -e .dr-auto.conf ] || mv .dr-auto.conf postgresql.auto.conf
rm -f backup_label.old
rename_forks _dr _init
mark_archived
set -- pg_twophase/*
[ -e "$1" ] || shift
echo "$timeline $position $#"
