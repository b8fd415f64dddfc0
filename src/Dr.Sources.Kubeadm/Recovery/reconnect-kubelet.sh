# shellcheck shell=sh
# Points the kubeconfigs of a surviving node at the restored cluster, and restarts its kubelet.
# Runs after kubeadm-prelude.sh.
#
# Parameters: $1     the id of the run; a changed file is kept as `PATH.before-RUN`
#             $2     the control-plane endpoint, as HOST:PORT
#             $3...  the servers that no longer exist, each as HOST or HOST:PORT
# Prints:     only errors
# Exit codes: 0, or that of the command that failed

run=$1
endpoint=$2
shift 2

for file in /etc/kubernetes/kubelet.conf /etc/kubernetes/admin.conf /etc/kubernetes/super-admin.conf; do
  server=$(sed -n 's#^ *server: *https://##p' "$file" 2>/dev/null) || continue

  silent=
  case $server in
    # A kubelet that uses a local proxy keeps it.
    "$endpoint" | 127.* | localhost:* | "[::1]":*) ;;
    # Any other server that does not answer is replaced too: an earlier restore of the same point may have set it.
    *)
      # shellcheck disable=SC2016 # bash expands the parameters.
      if command -v bash >/dev/null &&
        ! timeout 5 bash -c ': </dev/tcp/$0/$1' "$(echo "${server%:*}" | tr -d '[]')" "${server##*:}" 2>/dev/null; then
        silent=$server
      fi
      ;;
  esac

  for old in "$@" $silent; do
    if [ "$server" != "$old" ] && [ "${server%:*}" != "$old" ]; then
      continue
    fi
    if [ ! -e "$file.before-$run" ]; then
      cp -p "$file" "$file.before-$run"
    fi
    sed -i "s#server: .*#server: https://$endpoint#" "$file"
    sync "$file"
  done
done

# A kubelet registers its node only when it starts, and the snapshot may be older than the node.
systemctl restart kubelet 9<&-
