#!/usr/bin/env bash
# Installs the distribution packages that are missing, and only those.
# Usage: eng/packages.sh quickstart | tests | node | node-arm64 | image | lintian
#   quickstart: almost nothing; stock etcd, MariaDB and Kubernetes are fetched without installing them
#   tests:      the container engine, the tools that build the lab, and the stock tools and servers that Dr must work with
#   node:       the linker and the static C library for dr-node; node-arm64 has those for that CPU
#   image:      the container engine that builds the image of a release
#   lintian:    the checker for the Debian package, which only the slow tier needs
# Dr itself needs none of them.

# shellcheck source=eng/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

packages_for() {
  case "$1" in
    quickstart) echo "ca-certificates" ;;
    tests) echo "ca-certificates curl jq docker.io debootstrap age zstd bzip2 xz-utils unzip openssl s3cmd awscli python3-jsonschema python3-pymongo systemd-container iproute2 openssh-client postgresql sqlite3 locales musl-tools bindfs patroni python3-etcd pgbackrest libfaketime prometheus-alertmanager chromium shellcheck" ;;
    node) echo "gcc libc6-dev binutils" ;;
    node-arm64) echo "clang-14 gcc-aarch64-linux-gnu libc6-dev-arm64-cross" ;;
    image) echo "docker.io debootstrap zstd" ;;
    lintian) echo "lintian" ;;
    *) fail "'$1' is not a valid package list" "use: eng/packages.sh quickstart | tests | node | node-arm64 | image | lintian" ;;
  esac
}

missing_of() {
  local package
  for package in "$@"; do
    dpkg-query -W -f='${db:Status-Abbrev}' "$package" 2>/dev/null | grep -q '^ii' || printf '%s ' "$package"
  done
}

no_start_policy() {
  # Packages must not start services: eng/engine.sh starts the engine when it is needed, and the tests start Alertmanager.
  [ -e /usr/sbin/policy-rc.d ] && return
  printf '#!/bin/sh\nexit 101\n' >/usr/sbin/policy-rc.d
  chmod 755 /usr/sbin/policy-rc.d
  trap 'rm -f /usr/sbin/policy-rc.d' EXIT
}

install_packages() {
  local list missing
  list="$(packages_for "$1")"
  # shellcheck disable=SC2086 # the list must be split into words
  missing="$(missing_of $list)"
  [ -n "$missing" ] || return 0
  is_root || fail "these packages are missing and this user may not install them: $missing" \
    "as root: apt-get install --no-install-recommends $missing"
  say "packages: installing $missing"
  no_start_policy
  step "reading the package lists" "check that this machine reaches its own package source: apt-get update" \
    apt-get update -q
  # shellcheck disable=SC2086
  step "installing $missing" "run it by hand and read its output: apt-get install $missing" \
    env DEBIAN_FRONTEND=noninteractive apt-get install -y -q --no-install-recommends $missing
}

locked packages install_packages "${1:-tests}"
