# shellcheck shell=bash
# Sourced by both labs: the base root file system, and the processes of systemd-nspawn machines.
# The caller sets LAB, the name of its network namespace.

# shellcheck source=eng/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../eng/lib.sh"
# shellcheck source=eng/apt-sources.sh
source "$DR_ROOT/eng/apt-sources.sh"

# why: services on the machines must be able to read the files that the lab writes
umask 022

BASE_PACKAGES="systemd,systemd-sysv,dbus,openssh-server,iproute2,procps,sudo,ca-certificates"
BASE_ROOT="$DR_CACHE/lab/base-$(echo "$BASE_PACKAGES" | sha256sum | cut -c1-12)"

folder_of() { echo "/var/lib/$LAB/$1"; }
inside() { nsenter --net="/run/netns/$LAB" "$@"; }
children_of() { cat /proc/"$1"/task/*/children 2>/dev/null; }

# born_of PID: the start time of the process, which distinguishes it from a later one with the same id. Empty for a zombie.
born_of() { sed -E '/\) Z /d; s/^.*\) //' "/proc/$1/stat" 2>/dev/null | cut -d' ' -f20; }

runs() {
  local pid born
  read -r pid born 2>/dev/null <"$(folder_of "$1")/process" || return 1
  [ "$(born_of "$pid")" = "$born" ]
}

install_tools() {
  local missing=""
  command -v systemd-nspawn >/dev/null || missing="systemd-container"
  command -v debootstrap >/dev/null || missing="$missing debootstrap"
  command -v ssh >/dev/null || missing="$missing openssh-client"
  command -v tc >/dev/null || missing="$missing iproute2"
  command -v iptables >/dev/null || missing="$missing iptables"
  command -v python3 >/dev/null || missing="$missing python3"
  [ -n "$missing" ] || return 0
  # shellcheck disable=SC2086 # the list must be split into words
  step "installing $missing" "run it by hand: apt-get install $missing" \
    env DEBIAN_FRONTEND=noninteractive sh -c 'apt-get update -q && apt-get install -y -q --no-install-recommends "$@"' sh $missing
}

make_base_root() {
  local new="$BASE_ROOT.new"
  [ ! -d "$BASE_ROOT" ] || return 0
  mkdir -p "$DR_CACHE/lab"
  rm -rf "$new"
  step "making the lab's root file system" "run it by hand: debootstrap --variant=minbase bookworm FOLDER" \
    unshare --mount debootstrap --variant=minbase --include="$BASE_PACKAGES" bookworm "$new" "$(mirror)"
  rm -rf "$new"/var/cache/apt/archives/*.deb "$new"/var/lib/apt/lists/* "$new"/etc/ssh/ssh_host_* "$new/var/lib/dbus/machine-id"
  : >"$new/etc/machine-id"
  echo "PermitRootLogin prohibit-password" >"$new/etc/ssh/sshd_config.d/dr.conf"
  # One user has sudo without a password, and the other needs one.
  chroot "$new" useradd -m -s /bin/bash engineer
  chroot "$new" useradd -m -s /bin/bash guest
  printf 'engineer ALL=(ALL) NOPASSWD: ALL\nguest ALL=(ALL) ALL\n' >"$new/etc/sudoers.d/dr"
  chroot "$new" systemctl -q enable systemd-networkd ssh
  chroot "$new" systemctl -q mask systemd-timesyncd systemd-resolved console-getty getty@tty1 apt-daily.timer apt-daily-upgrade.timer 2>/dev/null || true
  mv "$new" "$BASE_ROOT"
}

# install_into ROOT PACKAGE...: installs Debian packages into a root file system without starting their services.
install_into() {
  local root="$1" work
  shift
  work="$(mktemp -d)"
  fetch_closure "$*" "$work" "$(sed -n 's/^VERSION_CODENAME=//p' "$root/usr/lib/os-release")" "$root" "$@"
  mkdir "$root/packages"
  mv "$work"/cache/archives/*.deb "$root/packages"
  rm -rf "$work"
  printf '#!/bin/sh\nexit 101\n' >"$root/usr/sbin/policy-rc.d"
  chmod 755 "$root/usr/sbin/policy-rc.d"
  # why: systemd-tmpfiles of newer releases needs /proc
  step "installing $*" "remove $DR_CACHE/lab, then try again" \
    unshare --mount --pid --fork chroot "$root" sh -c 'mount -t proc proc /proc &&
      DEBIAN_FRONTEND=noninteractive apt-get install -y -q --no-install-recommends -o APT::Sandbox::User=root -o Dpkg::Use-Pty=0 /packages/*.deb'
  rm -rf "$root/packages" "$root/usr/sbin/policy-rc.d"
}

# make_network PREFIX: the network namespace with a bridge at PREFIX.1
make_network() {
  [ ! -e "/run/netns/$LAB" ] || return 0
  ip netns add "$LAB"
  inside ip link set lo up
  inside ip link add br0 type bridge
  inside ip address add "$1.1/24" dev br0
  inside ip link set br0 up
}

delete_network() {
  [ -e "/run/netns/$LAB" ] || return 0
  # why: SSH master connections outlive the command that opened them
  ip netns pids "$LAB" | xargs -r kill 2>/dev/null || true
  ip netns delete "$LAB"
}

make_keys() {
  local ssh
  ssh="$(folder_of ssh)"
  mkdir -p "$ssh"
  chmod 700 "$ssh/.." "$ssh"
  [ -f "$ssh/id" ] || ssh-keygen -q -t ed25519 -N '' -C "$LAB" -f "$ssh/id"
  touch "$ssh/known_hosts"
}

# prepare_login NODE ADDRESS: gives a new disk its host name and host key, and authorizes the lab's key for all users.
prepare_login() {
  local upper ssh home
  upper="$(folder_of "$1")/upper" ssh="$(folder_of ssh)"
  mkdir -p "$upper"/etc/{ssh,systemd/network} "$upper"/{root,home/engineer,home/guest}/.ssh
  echo "$1" >"$upper/etc/hostname"
  for home in root home/engineer home/guest; do
    cp "$ssh/id.pub" "$upper/$home/.ssh/authorized_keys"
    chmod 700 "$upper/$home" "$upper/$home/.ssh"
  done
  chown -R 1000:1000 "$upper/home/engineer"
  chown -R 1001:1001 "$upper/home/guest"
  ssh-keygen -q -t ed25519 -N '' -C "$1" -f "$upper/etc/ssh/ssh_host_ed25519_key"
  sed -i "/^$2 /d" "$ssh/known_hosts"
  echo "$2 $(cut -d' ' -f1,2 "$upper/etc/ssh/ssh_host_ed25519_key.pub")" >>"$ssh/known_hosts"
}

# await_ssh NODE ADDRESS
await_ssh() {
  local deadline=$((SECONDS + 300))
  until inside timeout 2 bash -c "read -r banner </dev/tcp/$2/22 && [ -n \"\$banner\" ]" 2>/dev/null; do
    runs "$1" || fail "$1 did not boot" "read $(folder_of "$1")/console.log"
    [ $SECONDS -lt $deadline ] || fail "$1 does not answer on port 22 after five minutes" "read $(folder_of "$1")/console.log"
    sleep 0.2
  done
}

# ssh_as_root ADDRESS [COMMAND]
ssh_as_root() {
  local address="$1" ssh
  ssh="$(folder_of ssh)"
  shift
  # why: the default key exchange takes more CPU time than most commands
  inside ssh -i "$ssh/id" -o UserKnownHostsFile="$ssh/known_hosts" -o StrictHostKeyChecking=yes -o LogLevel=ERROR \
    -o KexAlgorithms=curve25519-sha256 "root@$address" "$@"
}

# kill_machine NODE: cuts the power and unmounts the disk.
kill_machine() {
  local folder pid tries=0
  folder="$(folder_of "$1")"
  if runs "$1"; then
    read -r pid _ <"$folder/process"
    # Killing the machine's init stops all its processes. Killing only nspawn would leave them running.
    # shellcheck disable=SC2046 # the ids must be split into words
    kill -KILL $(children_of "$pid") "$pid" 2>/dev/null || true
    while runs "$1"; do sleep 0.05; done
  fi
  rm -f "$folder/process"
  # why: the link outlives the machine for a moment, and would block the next boot
  inside ip link delete "vb-$1" 2>/dev/null || true
  # why: the disk is busy until the machine's last process has exited
  while mountpoint -q "$folder/root" && ! umount "$folder/root" 2>/dev/null; do
    tries=$((tries + 1))
    [ $tries -lt 2400 ] || fail "the disk of $1 is still in use" "find the processes that use it: fuser -vm $folder/root"
    sleep 0.05
  done
}
