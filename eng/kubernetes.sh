#!/usr/bin/env bash
# Fetches stock Kubernetes versions into $DR_CACHE/kubernetes/<version>/bin/, without root and without changing this machine's
# packages; nothing is started: kube-apiserver kube-controller-manager kube-scheduler kubelet kubectl kubeadm kube-proxy.
#   1.20.3   beta API versions next to their successors, pod security policies, no aggregated discovery
#   1.29.4   a kubeadm with the v1beta3 configuration
#   1.34.3   none of the old beta versions
# Usage: eng/kubernetes.sh [VERSION...]    default: 1.20.3 and 1.34.3. Cached versions are skipped.

# shellcheck source=eng/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
# shellcheck source=eng/conda.sh
source "$DR_ROOT/eng/conda.sh"

PROGRAMS=(kube-apiserver kube-controller-manager kube-scheduler kubelet kubectl kubeadm kube-proxy)

install_kubernetes() {
  local version="$1" target="$DR_CACHE/kubernetes/$1" work
  [ -x "$target/bin/${PROGRAMS[-1]}" ] && return
  case "$version" in
    1.20.3 | 1.29.4 | 1.34.3) ;;
    *) fail "Kubernetes $version is not one of the versions that the tests use" "ask for 1.20.3, 1.29.4 or 1.34.3" ;;
  esac
  say "kubernetes $version: fetching it"
  mkdir -p "$DR_CACHE/kubernetes"
  work="$(mktemp -d "$DR_CACHE/kubernetes/new.XXXXXX")"
  # shellcheck disable=SC2064 # expand now, because the variable is out of scope when the trap runs
  trap "rm -rf '$work'" EXIT
  fetch_conda "kubernetes $version" "$work/all" "kubernetes-server=$version" "kubernetes-client=$version"
  mkdir -p "$work/whole/bin"
  cp "${PROGRAMS[@]/#/$work/all/bin/}" "$work/whole/bin/"
  # The rename is atomic, so an interrupted run leaves no partial version.
  rm -rf "$target"
  mv "$work/whole" "$target"
  say "kubernetes $version: $target"
}

[ $# -gt 0 ] || set -- 1.20.3 1.34.3
for version in "$@"; do
  locked kubernetes install_kubernetes "$version"
done
