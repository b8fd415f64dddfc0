#!/bin/sh
# Process 1 of new namespaces that have only cgroup v2. Runs the script $1 from a pod's cgroup, and prints the cgroup of its command.
set -eu
mount -t tmpfs none /run
mount -t cgroup2 none /sys/fs/cgroup
echo node1 >/run/node-name
pod="/sys/fs/cgroup/$2"
mkdir "$pod"
trap 'rmdir "$pod"' EXIT

# shellcheck disable=SC2016 # why: the new shells expand them
SSH_ORIGINAL_COMMAND='echo "$DR_NODE $(grep ^0:: /proc/self/cgroup)"' sh -c 'echo $$ >"$0/cgroup.procs" && exec "$1"' "$pod" "$1"
