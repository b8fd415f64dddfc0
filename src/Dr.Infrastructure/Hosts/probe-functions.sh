# shellcheck shell=sh
# Functions that inspect a host and change nothing. HostProbe puts them in front of its scripts.

# Prints `free KIB` and `filesystem DEVICE` for the file system of the folder $1, which need not exist yet.
# Sets $dir to the nearest folder at or above it that exists.
print_free_space() {
  dir=$1
  while [ ! -d "$dir" ]; do
    dir=$(dirname "$dir")
  done
  df -Pk "$dir" | {
    read -r _
    read -r filesystem _ _ free _
    echo "free $free"
    echo "filesystem $filesystem"
  }
}

# Prints `address ADDRESS` for each IPv4 and IPv6 address of the machine.
# The addresses are read from the kernel. The host may lack the usual tools, and a wrong machine would then go unnoticed.
print_addresses() {
  while read -r mark address scope _; do
    case "$mark $address $scope" in
      '|-- '*) own=$address ;;
      '/32 host LOCAL') echo "address $own" ;;
    esac
  done </proc/net/fib_trie
  sed 's/ .*//; s/..../&:/g; s/:$//; s/^/address /' /proc/net/if_inet6 2>/dev/null || :
}
