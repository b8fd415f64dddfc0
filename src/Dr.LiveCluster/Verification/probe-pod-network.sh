# shellcheck shell=sh
# Resolves the name of a Service and connects to its port 443 from the network namespace of a pod, with the node's
# own programs.
#
# Parameters: $1  the UID of the pod
#             $2  the DNS name of the Service
# Prints:     the problem, as the last line of standard error
# Exit codes: 0 if the Service was reached, 1 otherwise

uid=$1
service=$2

# The cgroup of a container has the UID of its pod, with dashes or underscores.
own=$(readlink /proc/self/ns/net)
process=
# shellcheck disable=SC2013 # These paths contain no spaces.
for file in $(grep -ls -e "$uid" -e "$(echo "$uid" | tr - _)" /proc/[0-9]*/cgroup); do
  candidate=${file%/cgroup}
  if [ "$(readlink "$candidate/ns/net")" != "$own" ] && grep -qs nameserver "$candidate/root/etc/resolv.conf"; then
    process=$candidate
  fi
done
if [ -z "$process" ]; then
  echo "cannot find its process: a sandboxed runtime needs probeImage in the inventory" >&2
  exit 1
fi

inside() {
  nsenter --net="$process/ns/net" "$@"
}

copy=/run/dr-probe-$$
trap 'rm -f "$copy"' EXIT
cat "$process/root/etc/resolv.conf" >"$copy"

# The mount is private to the command.
# shellcheck disable=SC2016 # The inner shell expands the parameters.
resolve='mount --bind "$0" /etc/resolv.conf && exec timeout 5 getent -s dns ahosts "$1."'
address=$(inside unshare --mount sh -c "$resolve" "$copy" "$service" | head -n 1 | cut -d' ' -f1)
if [ -z "$address" ]; then
  echo "cannot resolve $service" >&2
  exit 1
fi

# shellcheck disable=SC2016 # bash expands the parameter.
if ! inside timeout 3 bash -c ': </dev/tcp/$0/443' "$address" 2>/dev/null; then
  echo "cannot reach $service at $address" >&2
  exit 1
fi
