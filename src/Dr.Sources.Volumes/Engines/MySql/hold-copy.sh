# shellcheck shell=sh
# Follows client.sh, and copy-mariadb.sh or copy-mysql.sh, which define `make_copy` and `interrupt`.
# Writes a physical backup of the server to $scratch/data, and keeps running until its input ends. dr-node then removes $scratch.
# Prints `had NAME` for each entry of the data directory, what make_copy prints, and `@end` when the backup is complete.
# $index is the index of the binary logs if the snapshot will have those. It gets another name, because they go beyond the data.
# shellcheck disable=SC2154 # Dr sets $scratch, and $mounted to yes if dr-node has mounted a directory of the node there

# The input stays open as descriptor 3. It ends with the session.
exec 3<&0 </dev/null

# step PROGRAM...: sets $code to its exit code. If the input ends, it kills the program and calls `interrupt`.
step() {
  "$@" 3<&- >"$scratch/log" 2>&1 &
  child=$!
  {
    read -r _ <&3
    trap '' TERM
    kill -KILL $child
    interrupt
  } >/dev/null 2>&1 &
  watcher=$!
  wait $child
  code=$?
  kill $watcher 2>/dev/null
  # The container's first process would not wait for a child that outlives this shell.
  wait
  if [ $code != 0 ]; then
    grep -i error "$scratch/log" >&2 || tail -n 1 "$scratch/log" >&2
  fi
  return $code
}

umask 007
if [ "$mounted" != yes ]; then
  mkdir -m 700 "$scratch" || exit 1
fi
printf 'had %s\n' * .*
make_copy
if [ -n "$index" ]; then
  cat "$index" >"$scratch/data/dr-restore.index" || exit 1
fi
rm -f "$scratch/log"
echo @end
read -r _ <&3 || true
