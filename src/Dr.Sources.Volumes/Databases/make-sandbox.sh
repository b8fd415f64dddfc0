# shellcheck shell=sh
# Runs as root in new namespaces, which have no network. Runs a script as the owner of a staged data directory, in a root directory that
# has only programs, and the directories of that server as /dr/0, /dr/1 and so on.
# $programs: a root file system with programs; the node's own if it is not set
# $server: the path of the server's program there, if it is known
# $1: the script
# $2: the number of directories. Each follows as two parameters: the stage of its volume, and its path. The first is the data directory.
# Further parameters are for the script.
set -e
umask 022
script=$1 count=$2 root=$3/sandbox programs=${programs:-} server=${server:-}
# The root of a volume may belong to root, and be open to the server's user or group.
owner=$(find "$4" -maxdepth 1 ! -uid 0 -printf %U:%G -quit)
owner=${owner:-0:0}
user=${owner%:*} group=${owner#*:}
shift 2

# The restored files and programs are not trusted, so root follows none of their links.
is_directory() {
  [ -d "$1" ] && [ "$(readlink -e "$1")" = "$1" ]
}

# attach DIRECTORY PATH OPTIONS
attach() {
  mkdir -p "$root/$2"
  mount --bind "$1" "$root/$2"
  mount -o "remount,bind,nosuid,nodev,$3" "$root/$2"
}

attach_programs() {
  for name in bin sbin lib lib64 usr opt nix etc/alternatives; do
    if is_directory "$programs/$name"; then
      attach "$programs/$name" "$name" ro,exec
    elif [ -L "$programs/$name" ]; then
      cp -P "$programs/$name" "$root/$name"
    fi
  done
  prefix=${server%/*/*}
  if [ -n "$prefix" ] && is_directory "$programs$prefix" && [ ! -e "$root$prefix" ]; then
    attach "$programs$prefix" "$prefix" ro,exec
  fi
}

if [ "$user" = 0 ] && [ -n "$programs" ]; then
  echo 'its files belong to root, and Dr runs no program of a container as root' >&2
  exit 125
fi

# A resumed run waits for this lock, and then stages the files again.
exec 9<>"$1/recovering"
flock -s 9

mkdir -p "$root"
mount -t tmpfs -o mode=755,size=256m,nosuid dr "$root"
mkdir "$root/etc" "$root/dev" "$root/proc"
mkdir -m 1777 "$root/tmp" "$root/dev/shm"
echo "database:x:$user:$group::/tmp:/bin/sh" >"$root/etc/passwd"
for name in null zero random urandom; do
  touch "$root/dev/$name"
  mount --bind "/dev/$name" "$root/dev/$name"
done
mount -t proc -o ro,nosuid proc "$root/proc"

for number in $(seq 0 $((count - 1))); do
  if ! is_directory "$2"; then
    echo "$2 is not a directory" >&2
    exit 1
  fi
  touch "$1/recovering"
  sync "$1/recovering"
  attach "$2" "dr/$number" rw
  shift 2
done
attach_programs

set -- /bin/sh -c "$script" sh "$@"
if [ "$user" = 0 ]; then
  set -- setpriv --bounding-set=-all --inh-caps=-all "$@"
fi
env -i PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin LC_ALL=C HOME=/tmp server="$server" \
  setsid setpriv --no-new-privs --clear-groups nsenter --root="$root" --wd="$root/dr/0" --setuid="$user" --setgid="$group" "$@" 9>&-
