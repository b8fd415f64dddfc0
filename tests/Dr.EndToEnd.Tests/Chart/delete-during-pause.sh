#!/usr/bin/env bash
# Backs up the namespace of busy.yaml, and deletes the pod of the DaemonSet while its application is frozen. Prints the backup's output.
# A pause takes milliseconds, so the backup is stopped as soon as one is seen. Needs kubectl as a program or an exported function.
set -euo pipefail
renice -n -20 $$ >/dev/null

id="$(kubectl -n busy get pod app-0 -o 'jsonpath={.status.containerStatuses[0].containerID}')"
file="$(find /sys/fs/cgroup/freezer/ -name "${id##*/}")/freezer.state"
is_thawed() { read -r state <"$file" && [ "$state" = THAWED ]; }

for _ in 1 2 3 4 5; do
  # The host sees the processes of the lab's pods, and finds this one by its name.
  kubectl -n dr-system exec deploy/dr-service -- bash -c "COLUMNS=1000 exec -a backup-$$ dr-service backup production --namespace busy --verbose" >backup.log 2>&1 &
  command=$!
  until backup="$(pgrep -f "^backup-$$ ")"; do
    kill -0 "$command"
    sleep 0.1
  done
  while is_thawed && [ -d "/proc/$backup" ]; do :; done
  kill -STOP "$backup" 2>/dev/null || true
  sleep 2
  is_thawed || break
  kill -CONT "$backup" 2>/dev/null || true
  wait "$command" || true
done

echo "before the deletion: $(cat "$file")"
kubectl -n dr-system delete pod -l app=dr-node-access
sleep 3
echo "after the deletion: $(cat "$file")"
kill -CONT "$backup"
wait "$command" || echo "the backup has ended with $?"
cat backup.log
