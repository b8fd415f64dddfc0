# shellcheck shell=sh
# Precedes promote.sh in a restore, which calls its functions. Finds the ties and the unlogged tables of the recovered cluster.
# $clone: `yes` for a clone, whose subscriptions are switched off
# Prints `has TRAIT NAME` for each member of a trait, with the name in hex, and `checked TRAIT` if it has found all.
# shellcheck disable=SC2154 # Dr sets $clone, and promote.sh the others

# These run jobs, replicate, or can open connections by themselves.
extensions='dblink,plproxy,pg_cron,pgagent,pglogical,bdr,spock,pgactive,citus,pg_net,http,plpython3u,plperlu,pltclu,plsh'

# report TRAIT QUERY: a statement that writes the names from a query into a file. In single-user mode, each line is one statement.
report() {
  echo "COPY (SELECT 'has $1 ' || encode(textsend(name), 'hex') FROM ($2) AS found(name)) TO '$HOME/$1.found'"
}

# collect TRAIT: fails unless the statement of `report` has run.
collect() {
  cat "$HOME/$1.found" 2>/dev/null && rm "$HOME/$1.found"
}

# For the session that ends the recovery, in which the first error ends the others.
cluster_statements() {
  echo 'SET search_path = pg_catalog'
  echo 'SET exit_on_error = on'
  # Without the name of its slot, not even DROP SUBSCRIPTION in the clone affects the original.
  [ "$clone" != yes ] || echo 'UPDATE pg_subscription SET subenabled = false, subslotname = NULL'
  report Subscriptions 'SELECT subname::text FROM pg_subscription'
  report LogicalSlots "SELECT slot_name::text FROM pg_replication_slots WHERE slot_type = 'logical'"
  echo "COPY (SELECT oid || ' ' || regexp_replace(encode(namesend(datname), 'hex'), '..', '\\& ', 'g') FROM pg_database" \
    "WHERE datallowconn AND datconnlimit <> -2) TO '$HOME/databases'"
}

database_statements() {
  echo 'SET search_path = pg_catalog'
  report UnloggedTables "SELECT current_database() || '.' || oid::regclass FROM pg_class WHERE relpersistence = 'u' AND relkind IN ('r', 'S')"
  report RemoteAccess "SELECT current_database() || ': foreign server ' || srvname FROM pg_foreign_server UNION ALL \
    SELECT current_database() || ': extension ' || extname FROM pg_extension WHERE extname = ANY ('{$extensions}')"
}

# has_unlogged OID: whether a database has files that the recovery has emptied.
has_unlogged() {
  for file in base/"$1"/*_init pg_tblspc/*/*/"$1"/*_init; do
    [ ! -e "$file" ] || return 0
  done
  return 1
}

# inspect_database BYTE...: its name, in hex.
inspect_database() {
  name=
  for byte; do
    name=$name$(printf '\\0%o' "0x$byte")
  done
  name=$(printf '%b.' "$name")

  # With an archive, each shutdown would use up a segment. A clone archives none of this WAL.
  mode=always
  [ "$clone" != yes ] || mode=off
  database_statements | "$bin/postgres" --single -D "$HOME" -c archive_mode=$mode -- "${name%.}" >/dev/null 2>"$HOME/log"
  if ! collect UnloggedTables >"$HOME/unlogged" || ! collect RemoteAccess; then
    return 1
  fi
  [ -z "$emptied" ] || cat "$HOME/unlogged"
}

inspect() {
  ! collect Subscriptions || echo 'checked Subscriptions'
  collect LogicalSlots || true
  [ -e "$HOME/databases" ] || return 0

  complete=yes
  while read -r id bytes; do
    emptied=
    ! has_unlogged "$id" || emptied=yes
    if [ "$clone" = yes ] || [ -n "$emptied" ]; then
      # shellcheck disable=SC2086 # each byte is a parameter
      if ! inspect_database $bytes; then
        complete=
        [ -z "$emptied" ] || echo "has UnloggedTables $(echo "$bytes" | tr -d ' ')"
      fi
    fi
  done <"$HOME/databases"
  echo 'checked UnloggedTables'
  [ "$clone$complete" != yesyes ] || echo 'checked RemoteAccess'
}
