# shellcheck shell=sh
# Runs etcd and two members of Patroni, on the claims db-0 and db-1. Their clocks are off in opposite directions.
# A member stays down while /tmp/run/down-N exists.
rm -rf /tmp/run /shared/.s.PGSQL.*
mkdir /tmp/run
cd /tmp/run || exit
/opt/etcd/etcd --enable-v2 --unsafe-no-fsync >etcd.log 2>&1 &
programs=$(dirname "$(command -v postgres)")

# member NUMBER SECONDS
member() {
  mkdir "bin-$1"
  ln -s "$programs"/* "bin-$1"
  rm "bin-$1/postgres"
  printf '#!/bin/sh\nLD_PRELOAD=%s FAKETIME=%s FAKETIME_DONT_FAKE_MONOTONIC=1 NO_FAKE_STAT=1 exec %s "$@"\n' \
    /usr/lib/*/faketime/libfaketime.so.1 "$2" "$programs/postgres" >"bin-$1/postgres"
  chmod +x "bin-$1/postgres"
  cat >"$1.yaml" <<YAML
scope: pair
name: db-$1
etcd: {host: '127.0.0.1:2379'}
restapi: {listen: '127.0.0.2:800$1', connect_address: '127.0.0.2:800$1'}
bootstrap:
  dcs: {ttl: 20, loop_wait: 1, retry_timeout: 9, maximum_lag_on_failover: 100000000}
  initdb: [data-checksums, no-sync, wal-segsize: '1']
postgresql:
  listen: 127.0.0.2:543$1
  connect_address: 127.0.0.2:543$1
  data_dir: /srv/db-$1/pg
  bin_dir: $PWD/bin-$1
  pgpass: $PWD/pgpass-$1
  remove_data_directory_on_diverged_timelines: true
  basebackup: [checkpoint: fast, no-sync]
  authentication: {superuser: {username: postgres}, replication: {username: replicator, password: test}}
  pg_hba: [local all all trust, host all all all trust, host replication all all trust]
  parameters: {unix_socket_directories: /shared, fsync: 'off', shared_buffers: 16MB}
YAML
  # Patroni compares the start of a process with the time in postmaster.pid, so the boot time is off too.
  while sleep 1; do
    [ -e "down-$1" ] || sh -c 'echo $$ >"$0.pid"; exec /usr/bin/python3 -c "$1" "$0.yaml"' "$1" "
from psutil import _pslinux as linux
linux.BOOT_TIME = linux.boot_time() $2
from patroni.__main__ import main
main()" || true
  done
}

member 0 +3600 &
member 1 -420 &
wait
