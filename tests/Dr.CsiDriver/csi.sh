#!/usr/bin/env bash
# A minimal CSI driver for the kubeadm lab. It runs beside the machines, and talks to their real kubelets.
# Usage: csi.sh LAB_SCRIPT STORAGE    runs until it is stopped; DR_LAB names the lab
# A volume is the ext4 image STORAGE/CLASS/VOLUME. A missing image is created when it is mounted, so a pod that starts too early finds an
# empty volume. Storage classes name the provisioner csi.lab.invalid. Root is needed.
set -uo pipefail

LAB="$1" STORAGE="$2"
STATE="/var/lib/${DR_LAB:-dr-kubeadm}"
DRIVER=csi.lab.invalid

kubectl() { "$LAB" kubectl --request-timeout=5s "$@"; }

# publish MACHINE VOLUME TARGET. All nodes share one loop device, and so one file system.
publish() {
  local image="$STORAGE/$2" device code
  [ -e "$image" ] || { mkdir -p "${image%/*}" && truncate -s 3G "$image" && mkfs.ext4 -q "$image"; } || return
  device="$(losetup --find --nooverlap --show "$image")" || return
  "$LAB" ssh "$1" "mkdir -p '$3'; mountpoint -q '$3' || { rm -f $device; mknod $device b $(stat -c '%Hr %Lr' "$device") && mount $device '$3'; }"
  code=$?
  # A device in use is freed with its last mount.
  losetup --detach "$device"
  return $code
}

unpublish() { "$LAB" ssh "$1" "! mountpoint -q '$3' || umount '$3' && rm -df '$3'"; }

start_node_services() {
  local folder number socket
  for folder in "$STATE"/node*/kubelet/plugins_registry; do
    number="${folder#"$STATE/node"}" socket="$folder/lab.sock"
    number="${number%%/*}"
    [ -d "$folder" ] || continue
    [ -z "${services[$number]:-}" ] || [ ! -S "$socket" ] || continue
    [ -z "${services[$number]:-}" ] || kill -KILL "${services[$number]}"
    rm -f "$socket" "${folder%/*}/lab.sock"
    setpriv --pdeathsig KILL "$(dirname "$0")/Dr.CsiDriver" "${folder%/*}" "node$number" "$0" "$LAB" "$STORAGE" "$number" &
    services[$number]=$!
    for _ in $(seq 100); do [ -S "$socket" ] || sleep 0.1; done
  done
}

# What the sidecars external-provisioner and external-attacher do.
reconcile() {
  local objects action name value
  objects="$(kubectl get pvc,pv,volumeattachments,storageclasses -A -o json 2>/dev/null </dev/null)" || return 0
  while read -r action name value; do
    case "$action" in
      create) kubectl create -f - <<<"$value" ;;
      delete) rm -f "${STORAGE:?}/$value" && kubectl delete pv "$name" </dev/null ;;
      attach) kubectl patch volumeattachment "$name" --subresource=status --type=merge -p '{"status":{"attached":true}}' </dev/null ;;
    esac >/dev/null
  done < <(jq -r --arg driver "$DRIVER" '.items as $all | .items[] | .metadata.name as $name |
    if .kind == "PersistentVolumeClaim" and .spec.volumeName == null and .metadata.annotations["volume.kubernetes.io/storage-provisioner"] == $driver then
      "pvc-\(.metadata.uid)" as $volume | .spec.storageClassName as $class | select(all($all[]; .metadata.name != $volume)) |
      "create \($volume) \({apiVersion: "v1", kind: "PersistentVolume",
        metadata: {name: $volume, annotations: {"pv.kubernetes.io/provisioned-by": $driver}},
        spec: {capacity: .spec.resources.requests, accessModes: .spec.accessModes, storageClassName: $class,
          persistentVolumeReclaimPolicy: ($all[] | select(.kind == "StorageClass" and .metadata.name == $class).reclaimPolicy),
          claimRef: (.metadata | {namespace, name, uid}), csi: {driver: $driver, volumeHandle: "\($class)/\($volume)"}}})"
    elif .kind == "PersistentVolume" and .spec.csi.driver == $driver and .status.phase == "Released" and .spec.persistentVolumeReclaimPolicy == "Delete" then
      "delete \($name) \(.spec.csi.volumeHandle)"
    elif .kind == "VolumeAttachment" and (.status.attached | not) then "attach \($name)"
    else empty end' <<<"$objects")
}

if [ $# -gt 2 ]; then
  mkdir -p "$STORAGE"
  exec 9>"$STORAGE/lock"
  flock 9
  case "$4" in
    publish) publish "$3" "$5" "$6" ;;
    unpublish) unpublish "$3" "$5" "$6" ;;
  esac </dev/null 9>&-
  exit
fi

declare -A services=()
while [ -d "$STATE" ]; do
  start_node_services
  reconcile
  sleep 1
done
