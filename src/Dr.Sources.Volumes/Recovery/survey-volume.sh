# shellcheck shell=sh
# Follows volume-places.sh. Describes a volume and its disk, and changes nothing. Each record ends with a zero byte.
# The first follows an empty one. It has the values of VolumeState. The others have an entry each, `+ PATH` for a prepared file,
# or `! PATH` for an entry that no backup has because of its name.
# $1: `stage` lists the files of the stage instead
# shellcheck disable=SC2154 # the variables come from volume-places.sh
export LC_ALL=C

progress() {
  if [ -e "$marker" ] || [ -e "$stage/placing" ]; then
    echo Placed
  elif [ -e "$stage/staged" ] || [ -e "$stage/patched" ]; then
    echo Filled
  elif [ -e "$stage/adopted" ]; then
    echo Adopted
  elif [ -e "$stage/adopting" ]; then
    echo Adopting
  elif [ -e "$stage/prepared" ]; then
    echo Prepared
  else
    echo None
  fi
}

# In KiB, what this run and earlier ones have staged.
staged_size() {
  du -skc -- "${stage%%"$run"*}"run-????????T??????Z-??????"${stage#*"$run"}" 2>/dev/null | tail -n 1 | cut -f 1
}

disk=$path
until [ -e "$disk/" ]; do
  disk=${disk%/*}
done
device=$(stat -L -c %d "$disk/") && space=$(stat -f -c '%S %b %a %c %d' "$disk/") || exit 1
kubelet_device=$(stat -L -c %d /var/lib/kubelet 2>/dev/null)
printf '\0\0%s\0' "$(progress) ${mounted:-no} 0$(staged_size) ${kubelet_device:--} $device $space"

root=$path
[ "$1" != stage ] || root=$new left_out=

# A file that the application removes meanwhile is skipped.
if [ -d "$root" ] && [ "$(progress)" != Placed ]; then
  (cd "$root" && find . -mindepth 1 -regextype posix-extended \
    \( -name '.dr-restore-*' -o -name '.dr-before-*' -o -name '.dr-copy-*' \) -prune -printf '! %P\0' \
    -o -regex "${left_out:-none}" -prune -o -printf '%y %s %S %n %T@ %P\0' 2>/dev/null)
fi
if [ -e "$stage/prepared" ] && [ -d "$stage/changes/$name" ]; then
  find "$stage/changes/$name" -type f -printf '+ %P\0'
fi
