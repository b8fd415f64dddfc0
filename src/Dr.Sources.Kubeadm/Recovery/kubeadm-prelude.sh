# shellcheck shell=sh
# The beginning of each script that KubeadmShell runs. It turns on `set -e`, locks Dr's folder and defines functions.
#
# Parameters: $1  Dr's folder on the host. It becomes $folder, and the script that follows gets the other parameters.
# Variables:  $configuration_name is the name of kubeadm's configuration file in that folder.

set -e
folder=$1
shift

# A command of a killed run may still be running. The lock is held on descriptor 9, so a command that may outlive the
# script must close it.
(umask 077; mkdir -p "$folder")
exec 9<"$folder"
flock 9

# Runs a command. If it fails, prints its output and ends the script with exit code 1.
quiet() {
  if ! output=$("$@" 2>&1 9<&-); then
    printf '%s\n' "$output" >&2
    exit 1
  fi
}

# Runs one phase of `kubeadm init`.
phase() {
  # shellcheck disable=SC2154 # KubeadmShell sets configuration_name.
  quiet kubeadm init phase "$@" --config "$folder/$configuration_name"
}
