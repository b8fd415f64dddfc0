# shellcheck shell=sh
# Follows volume-places.sh. Removes the stage of a run that will not be resumed.
# If that has the volume's own files, they stay, so that the next run takes them over and fetches only what they lack.
# shellcheck disable=SC2154,SC2034 # the variables are shared with volume-places.sh
set -e
rm -f "$list"
if [ -e "$stage/stored" ]; then
  left_out=$(cat "$stage/left-out" 2>/dev/null) || true
  return_left_out
  remove_stored
elif [ -n "$mounted" ] && [ -e "$stage/placing" ] && [ ! -e "$stage/cleared" ] && [ -d "$old" ]; then
  # The volume still has the rest of these files.
  entries "$old" -exec mv -n -t "$path" -- {} +
  rmdir "$old" 2>/dev/null || true
fi
# A full disk must not prevent the undo. That frees space first, and place-volume.sh then sets this mark or fails.
mark_waiting "$old" 2>/dev/null || true
if [ ! -e "$stage/adopting" ] || [ -e "$stage/placing" ]; then
  rm -rf -- "$stage"
elif ! flock -w 60 "$stage/recovering" rm -f "$stage/staged" "$stage/recovered" "$stage/recovering"; then
  echo "the recovery of an earlier attempt still runs in $stage" >&2
  exit 1
fi
