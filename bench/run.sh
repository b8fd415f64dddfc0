#!/usr/bin/env bash
# Measures Dr against the stock tools, side by side, on this machine; writes bench/work/results (bench/README.md explains).
# Usage: bench/run.sh etcd [--quick] [--rounds N] [--parts capture,memory,restore,latency,stages]
#        bench/run.sh mysql [--quick] [--rounds N] [--parts dump,load,stages]
#        bench/run.sh cluster [--quick] [--rounds N]        root: it boots the lab of deploy/lab
#        bench/run.sh objects [--quick] [--rounds N] [--parts export,load,stages]
#        bench/run.sh service [--quick] [--rounds N] [--parts year,fleet,page]
#        bench/run.sh browse [--quick] [--rounds N]
#        bench/run.sh undo [--quick] [--rounds N]
#        bench/run.sh list [--quick] [--rounds N]
#        bench/run.sh continuous [--quick] [--rounds N] [--parts replay,week]        root: week mounts a tmpfs
#   --quick  64 MiB, or 2,000 objects, and two rounds: checks that the benchmark works, but gives no useful timings
#   --parts  only these parts
# Takes half an hour or more at full size and needs 12 GiB of disk. Nothing else should run meanwhile.

# shellcheck source=eng/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../eng/lib.sh"

BENCHMARK="${1:-}"
case "$BENCHMARK" in
  etcd | mysql | objects | cluster | service | browse | undo | list | continuous) shift ;;
  *) fail "there is no benchmark called '$BENCHMARK'" "use: bench/run.sh etcd|mysql|objects|cluster|service|browse|undo|list|continuous [--quick]" ;;
esac
# Checked here, because the lab would report it only after the build and the boot of its machines.
[ "$BENCHMARK" != cluster ] || [ -e /sys/fs/cgroup/cpu/cpu.cfs_quota_us ] ||
  fail "cannot set a CPU quota for each machine: the cgroup v1 cpu controller is missing" "boot with systemd.unified_cgroup_hierarchy=0"
WORK="$DR_ROOT/bench/work"
RESULTS="$WORK/results"
PUBLISHED="$DR_ROOT/artifacts/release/dr"
mkdir -p "$WORK"

exec 8>"$WORK/.lock"
flock -n 8 || fail "another benchmark is running" "wait until it finishes: concurrent runs distort each other's results"

# end_recorded: stops the processes that a killed run left behind, but only our own servers under our folder.
end_recorded() {
  local file pid
  while read -r file; do
    read -r pid _ <"$file" || continue
    if tr '\0' ' ' <"/proc/$pid/cmdline" 2>/dev/null | grep -qF "$WORK/"; then
      kill -KILL "$pid" 2>/dev/null || true
    fi
  done < <(find "$WORK" \( -path "$WORK/keyspace-*" -o -path "$WORK/cattle-*" -o -path "$WORK/objects-*" \) -prune -o \( -name '*.pid' -o -name '*.process' \) -print 2>/dev/null)
  ! mountpoint -q "$WORK/memory" || umount --lazy "$WORK/memory"
  rm -rf "$WORK"/{plain.db,live-*,target,store,dumps,scratch,stages,building,keys,state} "$WORK"/*.pid
}

"$DR_ROOT/eng/packages.sh" tests
case "$BENCHMARK" in
  etcd | cluster | service) "$DR_ROOT/eng/etcd.sh" 3.5.16 ;;
  continuous)
    "$DR_ROOT/eng/etcd.sh" 3.5.16
    "$DR_ROOT/eng/mariadb.sh"
    "$DR_ROOT/eng/s3.sh" minio
    ;;
  mysql) "$DR_ROOT/eng/mariadb.sh" ;;
  objects | browse | undo)
    "$DR_ROOT/eng/etcd.sh" 3.5.16
    "$DR_ROOT/eng/kubernetes.sh" 1.20.3
    ;;
esac
KUBERNETES="$DR_CACHE/kubernetes/1.20.3/bin"
end_recorded
trap end_recorded EXIT
"$DR_ROOT/eng/release.sh" --no-image
step "building the benchmark" "fix the errors above" dotnet build "$DR_ROOT/bench/Dr.Bench" -c Release -nologo -v q
export DR_LAB=dr-bench AWS_EC2_METADATA_DISABLED=true
if [ "$BENCHMARK" = continuous ]; then
  step "mounting a tmpfs for the stores" "run this benchmark as root" mount --mkdir -t tmpfs -o size=8g tmpfs "$WORK/memory"
fi
if [ "$BENCHMARK" = cluster ]; then
  # A lab left by a killed run may still have data on its machines.
  trap 'end_recorded; "$DR_ROOT/deploy/lab/lab" down' EXIT
  "$DR_ROOT/deploy/lab/lab" down
  "$DR_ROOT/deploy/lab/lab" up 8>&-
  # Real machines do not compete for CPU. Without a quota each, the lab's machines would.
  for node in node1 node2 node3 node4 node5; do "$DR_ROOT/deploy/lab/lab" slow-cpu "$node" 30; done
fi
say "benchmark of $(git -C "$DR_ROOT" describe --always --dirty 2>/dev/null || echo this tree)"
"$DR_ROOT/artifacts/bin/Dr.Bench/release/Dr.Bench" "$BENCHMARK" --etcd "$DR_CACHE/etcd/3.5.16" \
  --mariadb "$DR_CACHE/mariadb/10.11/bin" --s3 "$DR_CACHE/s3/bin" --cattle "$DR_ROOT/eng/quickstart" \
  --kube-apiserver "$KUBERNETES/kube-apiserver" --kubectl "$(command -v kubectl || echo "$KUBERNETES/kubectl")" \
  --service "$PUBLISHED/dr-service" --restore "$PUBLISHED/dr-restore" --lab "$DR_LAB" \
  --site "$DR_ROOT/tests/released/e1ff0385/site" \
  --contenders "$DR_ROOT/bench/contenders" --work "$WORK" --results "$RESULTS" "$@" 8>&-
