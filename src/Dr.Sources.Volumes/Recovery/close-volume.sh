# shellcheck shell=sh
# Follows volume-places.sh. Replaces an empty or missing directory with a link to itself, which no kubelet or container runtime can
# mount or create. It can be killed and repeated.
# $1: `close`, or `survey` to change nothing
# $2: `keep` to leave a volume that holds data; `keep-empty` also leaves an empty one that a pod may be using
# Prints a value of GateState, and the KiB that other runs have already restored.
# shellcheck disable=SC2154 # the variables come from volume-places.sh
action=$1 if_used=$2

finish() {
  echo "$1" "$(each_unfinished_stage du -sk | head -n 1 | cut -f 1)"
  exit
}

# remember SUFFIX
remember() {
  [ "$action" = close ] || return 0
  (umask 077 && mkdir -p "${marker%/*}") && touch "$marker.$1" && sync "$marker.$1" || exit 1
}

has_pods() { [ -n "$(ls /var/lib/kubelet/pods 2>/dev/null)" ]; }

finish_open() {
  if has_pods || [ -e /etc/kubernetes/kubelet.conf ]; then
    finish OpenOnNode
  fi
  finish Open
}

if [ -e "$marker" ] || [ -e "$marker.kept" ] || { [ -e "$stage/placing" ] && [ ! -e "$new" ]; }; then
  finish Filled
fi
# Another run has restored it since, for example from another point.
if has_data && [ -n "$(find "${marker%/*/*}" -mindepth 2 -name "${marker##*/}" -newer "$marker.empty" 2>/dev/null)" ]; then
  remember kept
  finish Filled
fi
if has_data && [ ! -e "$marker.empty" ]; then
  [ -z "$if_used" ] || finish Filled
  finish_open
fi
if [ "$if_used" = keep-empty ] && [ -d "$path" ] && [ ! -e "$marker.empty" ] && has_pods; then
  remember kept
  finish Filled
fi

[ -e "$marker.empty" ] || remember empty
! is_taken || finish Taken
if [ -n "$mounted" ] || has_data; then
  finish_open
fi
if [ "$action" = survey ] || [ -L "$path" ]; then
  finish Closed
fi

if [ -e "$path" ] && ! rmdir "$path" 2>/dev/null; then
  mv -T --backup=numbered -- "$path" "$old" || exit 1
fi
umask 022
mkdir -p "${path%/*}/" && ln -sT -- "${path##*/}" "$path" || exit 1
# GNU's readlink leaves such a link as it is, and the other scripts need that.
if [ "$(readlink -m -- "$path")" != "$path" ]; then
  rm "$path"
  finish_open
fi
sync "${path%/*}/" || exit 1
finish Closed
