# shellcheck shell=sh
# Reports the resources, system, addresses and listening ports of a host. Changes nothing.
# Runs after probe-functions.sh and the definition of docker_sleeps.
#
# Parameters: $1  a folder that selects the file system for the free space; it need not exist yet
# Prints:     one `KEY VALUE` line for each fact; a key may repeat, or be missing if the host cannot report it
# Exit code:  0

folder=$1
LC_ALL=C
export LC_ALL

echo "cores $(getconf _NPROCESSORS_ONLN)"
while read -r name size _; do
  if [ "$name" = MemTotal: ]; then
    echo "memory $size"
  fi
done </proc/meminfo

print_free_space "$folder"
# shellcheck disable=SC2154 # print_free_space sets dir.
echo "existing $dir"
df -Pi "$dir" | {
  read -r _
  read -r _ inodes _ free _
  if [ "$inodes" != 0 ]; then
    echo "inodes $free"
  fi
}

# 0A is the state LISTEN.
cat /proc/net/tcp /proc/net/tcp6 2>/dev/null | while read -r _ endpoint _ state _; do
  if [ "$state" = 0A ]; then
    echo "listen $endpoint"
  fi
done

echo "kernel $(uname -r)"
if [ -r /etc/os-release ]; then
  (
    # shellcheck source=/dev/null
    . /etc/os-release
    echo "os $PRETTY_NAME"
  )
fi
systemctl --version 2>/dev/null | {
  read -r _ version _ && echo "systemd $version"
}
print_addresses

for data in /var/lib/etcd /var/lib/etcd/default.etcd /var/etcd/data; do
  if [ -d "$data/member" ]; then
    echo "data $data"
  fi
done

if command -v ss >/dev/null 2>&1; then
  ss -lntup 2>/dev/null | sed 's/^/holder /'
fi

if command -v docker >/dev/null 2>&1; then
  {
    # The empty line reports that Docker is installed, even if it does not respond.
    echo
    if ! docker_sleeps; then
      # A hung Docker engine must not block Dr. timeout is part of coreutils.
      timeout 10 docker info 2>/dev/null
    fi
  } | sed 's/^/docker /'
fi
exit 0
