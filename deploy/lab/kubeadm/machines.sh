# shellcheck shell=bash
# Sourced by the kubeadm lab. Disks, cgroups and power of its machines. Functions take the machine's number.

address_of() { echo "$NETWORK.$((10 + $1))"; }

run_on() {
  local number="$1"
  shift
  if [ -e "$(folder_of "node$number")/no-sshd" ]; then
    enter "$number" "$@"
  else
    ssh_as_root "$(address_of "$number")" "$@"
  fi
}

# Runs a command in the machine's namespaces, without a login.
enter() {
  local nspawn
  read -r nspawn _ <"$(folder_of "node$1")/process"
  shift
  nsenter --all --target "$(children_of "$nspawn" | xargs)" env -i HOME=/root PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin bash -c "$*"
}

stop_sshd() {
  touch "$(folder_of "node$1")/no-sshd"
  run_on "$1" systemctl mask --quiet --now ssh.service ssh.socket </dev/null
}

# One cgroup per controller, below the caller's own. The list is stored because the next caller may be in another cgroup.
parent_groups() {
  local controller path
  [ -f "$STATE/cgroups" ] || while IFS=: read -r _ controller path; do
    controller="${controller#name=}"
    echo "/sys/fs/cgroup/${controller:-unified}${path%/}/$LAB"
  done </proc/self/cgroup >"$STATE/cgroups"
  cat "$STATE/cgroups"
}

make_group() {
  local file
  mkdir -p "$1"
  [[ "$1" == */cpuset/* ]] || return 0
  for file in cpuset.cpus cpuset.mems; do [ -n "$(cat "$1/$file")" ] || cat "$1/../$file" >"$1/$file"; done
}

# copy_image_store FROM TO: hard links of the layers, and copies of containerd's databases.
copy_image_store() {
  mkdir -p "$2"
  cp -a --link "$1/." "$2/" 2>/dev/null || cp -a --remove-destination "$1/." "$2/"
  (cd "$1" && find . -name '*.db' -exec cp --remove-destination {} "$2/{}" \;)
}

hosts_file() { printf '127.0.0.1 localhost\n%s cp.lab\n' "$(cat "$STATE/endpoint")"; }

prepare_disk() {
  local number="$1" folder upper other
  folder="$(folder_of "node$1")"
  upper="$folder/upper"
  [ ! -d "$upper" ] || return 0
  mkdir -p "$folder"/{work,root,containerd,kubelet} "$upper/etc/cni/net.d"
  prepare_login "node$number" "$(address_of "$number")"
  [ ! -d "$BUILT/image-store" ] || copy_image_store "$BUILT/image-store" "$folder/containerd"
  { hosts_file && echo "$(address_of "$number") node$number"; } >"$upper/etc/hosts"
  # why: the lab has no default route, from which the kubelet would take the address
  mkdir -p "$upper/etc/default"
  echo "KUBELET_EXTRA_ARGS=--node-ip=$(address_of "$number")" >"$upper/etc/default/kubelet"
  {
    printf '[Match]\nName=host0\n[Network]\nAddress=%s/24\nLinkLocalAddressing=no\nIPForward=ipv4\n' "$(address_of "$number")"
    printf '[Route]\nDestination=10.96.0.0/12\nScope=link\n'
    for other in $(seq "$MACHINES"); do
      [ "$other" = "$number" ] || printf '[Route]\nDestination=10.244.%s.0/24\nGateway=%s\n' "$other" "$(address_of "$other")"
    done
  } >"$upper/etc/systemd/network/10-host0.network"
  cat >"$upper/etc/cni/net.d/10-lab.conflist" <<END
{"cniVersion":"1.0.0","name":"lab","plugins":[{"type":"bridge","bridge":"cni0","isDefaultGateway":true,"hairpinMode":true,
 "ipam":{"type":"host-local","dataDir":"/run/cni-ipam","ranges":[[{"subnet":"10.244.$number.0/24"}]]}}]}
END
}

power_on() {
  local node="node$1" folder parent groups=""
  ! runs "$node" || return 0
  folder="$(folder_of "$node")"
  mountpoint -q "$folder/root" ||
    mount -t overlay "$LAB-$node" -o "lowerdir=$BUILT/root,upperdir=$folder/upper,workdir=$folder/work" "$folder/root"
  for parent in $(parent_groups); do
    make_group "$parent"
    make_group "$parent/$node"
    groups+=" $parent/$node"
  done
  # Bind mounts, because containerd's overlay file systems cannot be stacked on the root's overlay.
  # shellcheck disable=SC2016 # why: the new shell expands them
  setsid sh -c 'for group in $0; do echo $$ >"$group/cgroup.procs" || exit; done; exec "$@"' "$groups" \
    nsenter --net="/run/netns/$LAB" systemd-nspawn --quiet --register=no --keep-unit -D "$folder/root" --machine="$node" \
    --network-bridge=br0 --resolv-conf=off --bind="$folder/containerd:/var/lib/containerd" \
    --system-call-filter='@keyring landlock_create_ruleset landlock_add_rule landlock_restrict_self' \
    --bind="$folder/kubelet:/var/lib/kubelet" --bind-ro="$BUILT/images:/mnt/images" -b >"$folder/console.log" 2>&1 </dev/null &
  echo "$! $(born_of "$!")" >"$folder/process"
  disown
}

await() {
  await_ssh "node$1" "$(address_of "$1")"
  run_on "$1" systemctl start containerd </dev/null
}

power_off() {
  local parent
  kill_machine "node$1"
  for parent in $(parent_groups); do
    for _ in $(seq 100); do
      [ -d "$parent/node$1" ] || break
      find "$parent/node$1" -depth -type d -exec rmdir {} + 2>/dev/null || sleep 0.1
    done
  done
}

wipe() {
  power_off "$1"
  rm -rf --one-file-system "$(folder_of "node$1")"
}

# The images are imported once, on a machine that is then wiped. All other machines start with a copy of its image store.
make_image_store() {
  [ ! -d "$BUILT/image-store" ] || return 0
  prepare_disk "$MACHINES"
  power_on "$MACHINES" 9>&-
  await "$MACHINES"
  # shellcheck disable=SC2016 # why: the machine's shell expands it
  step "importing the images" "remove $BUILT, then try again" \
    run_on "$MACHINES" 'for image in /mnt/images/*.tar; do ctr -n k8s.io images import "$image" || exit; done; systemctl stop containerd'
  rm -rf "$BUILT/image-store.new"
  copy_image_store "$(folder_of "node$MACHINES")/containerd" "$BUILT/image-store.new"
  mv "$BUILT/image-store.new" "$BUILT/image-store"
  wipe "$MACHINES"
}
