# shellcheck shell=sh
# Precedes each script that restores one volume on its node. It takes these parameters, and leaves the others to that script:
# $1: the directory of the volume
# $2: the id of the run
# $3: the marker, a file in Dr's directory that exists once the volume is in place. It names the mount point of its disk
# $4: the name of the volume's directory in the snapshot
# $5: not empty if the kubelet has mounted the volume
# $6: a regular expression for the paths that backups leave out, each as ./PATH; empty for none
# Dr defines `first_file DIRECTORY` in front of it.
# shellcheck disable=SC2034 # the scripts that follow use these variables
path=$(readlink -m -- "$1") run=$2 marker=$3 name=$4 kubelet=$5 left_out=$6
shift 6

if [ "${path:-/}" = / ]; then
  echo 'the volume is the root directory, or its path cannot be resolved' >&2
  exit 1
fi

# The files are staged on the volume's own file system, so that putting them in place is a rename.
# $stage holds the restored files in $new, and markers such as `staged` and `cleared`. $old gets the files that were there before.
if mountpoint -q "$path"; then
  mounted=yes
  stage="$path/.dr-restore-$run"
  old="$path/.dr-before-$run"
elif [ -z "$kubelet" ]; then
  mounted=
  stage="${path%/*}/.dr-restore-$run-${path##*/}"
  old="$path.before-$run"
else
  echo 'the volume is no longer mounted' >&2
  exit 1
fi
new="$stage/files/$name"
# Dr puts the paths that a script works on into this file, each as KIND/PATH with a zero byte.
list="$marker.list"

# entries DIRECTORY ARGUMENT...: runs find on its entries, except Dr's own.
entries() {
  from=$1
  shift
  find "$from" -mindepth 1 -maxdepth 1 ! -name '.dr-restore-*' ! -name '.dr-before-*' "$@"
}

# find_in DIRECTORY ARGUMENT...: runs find there, without Dr's own entries. The arguments may test for $left_out.
find_in() (
  cd "$1" && shift && LC_ALL=C find . -mindepth 1 -regextype posix-extended \( -name '.dr-restore-*' -o -name '.dr-before-*' \) -prune -o "$@"
)

# This entry in $old says that its left-out entries are to return. If the run is abandoned or undone, the next one returns them.
# On a full disk it is an empty file, which needs no block.
waiting=.dr-restore-waiting

# mark_waiting DIRECTORY
mark_waiting() {
  [ -d "$1" ] && [ ! -L "$1" ] && [ ! -e "$1/$waiting" ] || return 0
  (umask 022 && { mkdir "$1/$waiting" 2>/dev/null || touch -- "$1/$waiting"; })
}

# Begins an inner script. `has DIRECTORY ENTRY` also holds for the log of a database file there, because both must be of one time.
# shellcheck disable=SC2016 # the inner shell expands these
has='has() {
  case $2 in *-wal | *-shm | *-journal) [ ! -f "$1/${2%-*}" ] || [ ! -f "${2%-*}" ] || return 0 ;; esac
  [ -e "$1/$2" ] || [ -L "$1/$2" ]
}
'

# The entries of a mount point that must make room for restored or waiting ones. Other left-out ones stay: a filer's .snapshot cannot be
# moved.
movable() {
  # shellcheck disable=SC2016 # the inner shell expands these
  find_in "$path" -prune \( ! -regex "${left_out:-none}" -o -exec sh -c "$has"'
    for other in .dr-before-*; do
      [ "$other" = "${2##*/}" ] || [ ! -e "$other/$3" ] || ! has "$other" "$4" || exit 0
    done
    has "$1" "$4"' sh "$new" "$old" "$waiting" {} \; \) "$@"
}

# Moves the left-out entries of $old back into the volume. One stays if its name is taken, or if its directory is gone or is a link now.
return_left_out() {
  [ -n "$left_out" ] && [ -d "$old" ] || return 0
  # shellcheck disable=SC2016 # the inner shell expands these
  find_in "$old" -regex "$left_out" -prune -exec sh -c "$has"'
    root=$1; shift
    for entry; do
      target=$root${entry#.}; parent=${target%/*}
      [ -d "$parent" ] && [ "$(readlink -f -- "$parent")" = "$parent" ] && ! has "$root" "$entry" || continue
      modified=$(stat -c %y "$parent") && ! mountpoint -q "$entry" && mv -nT -- "$entry" "$target" && touch -m -d "$modified" "$parent"
    done; true' sh "$path" {} +
  rm -df -- "$old/$waiting" 2>/dev/null || true
}

# The same for the entries that other runs have left waiting.
return_waiting() {
  own=$old
  for old in "${own%"$run"}"run-????????T??????Z-??????; do
    if [ "$old" != "$own" ] && [ ! -L "$old" ] && [ -e "$old/$waiting" ]; then
      return_left_out
      remove_if_empty
    fi
  done
  old=$own
}

# Removes the old files that the store has.
remove_stored() {
  if [ -z "$left_out" ]; then
    rm -rf --one-file-system -- "$old"
  elif [ -d "$old" ]; then
    find_in "$old" -xdev -regex "$left_out" -prune -o ! -type d -exec rm -f -- {} +
    remove_if_empty
  fi
}

remove_if_empty() {
  [ ! -d "$old" ] || [ -n "$(find "$old" ! -type d -print -quit)" ] || find "$old" -xdev -depth -type d -delete
}

# What cannot be searched counts as data.
has_data() {
  [ -e "$path" ] || return 1
  [ -d "$path" ] || return 0
  found=$(first_file "$path") || return 0
  [ -n "$found" ]
}

disk_of_path() { df --output=target -- "$path" 2>/dev/null | tail -n +2; }

# A disk may be missing after a reboot, or another may hide it.
require_placed() {
  disk=$(cat "$marker") || exit 1
  [ -z "$kubelet" ] && [ -n "$disk" ] && [ "$disk" != "$(disk_of_path)" ] || return 0
  if ! mountpoint -q "$disk" || ! has_data; then
    echo "the restored files are no longer in $path; mount the disk that was at $disk, and restart its pods" >&2
    exit 1
  fi
}

# Prints the device of the directory and its path there, as mountinfo writes them.
location_of_path() (
  escaped=$(printf '%s' "$path" | sed 's/ /\\040/g') longest=0
  while read -r _ _ device root point _; do
    point=${point%/}
    case "$escaped/" in
      "$point"/*) [ ${#point} -lt "$longest" ] || longest=${#point} location="$device ${root%/}${escaped#"$point"}" ;;
    esac
  done </proc/self/mountinfo
  printf '%s\n' "$location"
)

# Prints the device, the root and the last part of the mount point.
mounts_in() { cut -d ' ' -f 3-5 "$@" 2>/dev/null | sed -e 's, [^ ]*/\([^ /]*\)$, \1,' -e 's/^/:/'; }

# Whether a container has mounted the directory. A disk also appears, under its own name, in each container that mounts its parent.
is_in_container() {
  [ -d "$path" ] || return 1
  location=$(location_of_path) own=:
  [ -z "$mounted" ] || own=$(mounts_in /proc/self/mountinfo | grep -F ":$location")
  mounts_in /proc/[0-9]*/mountinfo | grep -F -e ":$location " -e ":$location/" | grep -qvxF "$own"
}

# Whether something has taken a volume that close-volume.sh has found empty. Its files have then not survived.
is_taken() {
  [ -e "$marker.empty" ] && [ ! -e "$stage/placing" ] && { has_data || is_in_container; }
}

refuse_taken() {
  if is_taken; then
    echo "$path was empty when this run began, and is in use or has other files now. To restore it, stop its pods and move those files away" >&2
    exit 1
  fi
}

# each_other_stage COMMAND...: runs it with each directory in which another run has started to restore this volume.
each_other_stage() {
  for other in "${stage%%"$run"*}"run-????????T??????Z-??????"${stage#*"$run"}"; do
    if [ -d "$other" ] && [ ! -L "$other" ] && [ "$other" != "$stage" ]; then
      "$@" "$other"
    fi
  done
}

# if_unfinished COMMAND STAGE: runs it with a stage that no run is at work on, and that is not being put in place.
if_unfinished() {
  # Hosts are claimed, so no other run is at work there. One that has staged a claim may be.
  [ -z "$kubelet" ] || [ ! -e "$2/staged" ] || return 0
  [ -e "$2/placing" ] || [ -e "$2/recovering" ] || "$@"
}

each_unfinished_stage() { each_other_stage if_unfinished "$1"; }
