#!/usr/bin/env bash
# A bucket behind a slow link: s3://points at http://127.0.0.1:9000, with the key and the secret lab-bucket. Run it with `lab exec`.
# Machines and pods reach it at http://10.78.0.1:9000, without that limit.
# Usage: bucket.sh serve FOLDER  runs MinIO, which eng/s3.sh installs
#        bucket.sh limit RATE    limits what it sends, for example to 32mbit
#        bucket.sh sent          prints the bytes that it has sent

# shellcheck source=eng/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../../eng/lib.sh"

[ /proc/self/ns/net -ef "/run/netns/${DR_LAB:-dr-kubeadm}" ] || fail "this is not the network of the lab" "use: lab exec $0 $*"

limit() { tc class replace dev lo parent 1: classid 1:1 htb rate "$1" quantum 65536; }

case "${1:-}" in
  serve)
    tc qdisc add dev lo root handle 1: htb
    limit 10gbit
    tc qdisc add dev lo parent 1:1 bfifo limit 1m
    tc filter add dev lo parent 1: protocol ip u32 match ip sport 9000 0xffff flowid 1:1
    for machine in $(seq 16); do ip route replace "10.244.$machine.0/24" via "10.78.0.$((10 + machine))"; done
    mkdir -p "$2/points"
    export MINIO_ROOT_USER=lab-bucket MINIO_ROOT_PASSWORD=lab-bucket MINIO_BROWSER=off MINIO_UPDATE=off MINIO_SCANNER_SPEED=slowest
    exec "$DR_CACHE/s3/bin/minio" server --quiet --certs-dir "$2.certs" --address :9000 "$2" >"$2.log" 2>&1
    ;;
  limit) limit "$2" ;;
  sent) tc -s class show dev lo | awk '$1 == "Sent" { print $2 }' ;;
  *) fail "'${1:-}' is not a valid command" "read the first lines of $0" ;;
esac
