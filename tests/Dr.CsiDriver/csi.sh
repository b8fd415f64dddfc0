#!/usr/bin/env bash
# A minimal CSI driver for the kubeadm lab. It runs beside the machines, and talks to their real kubelets.
# Usage: csi.sh LAB_SCRIPT STORAGE    runs until it is stopped; DR_LAB names the lab, and CSI_PAUSE the seconds between two looks at the cluster
# A volume is the ext4 image STORAGE/CLASS/VOLUME. Storage classes name the provisioner csi.lab.invalid. Root is needed.
# It has the habits of real drivers:
#   the parameter pathPattern   as in nfs-subdir-external-provisioner: the claim's name, namespace or annotation `path` decides the image
#   the parameter pinned        as in local-path-provisioner: the volume is tied to the node that the claim names
#   a missing image             cannot be mounted. In the class replicated it is created, so a pod that starts too early finds an empty volume
#   volumes.longhorn.io         if the file STORAGE/../records exists, each volume has such a record; deleting it deletes the volume and claim that it names
set -uo pipefail

LAB="$1" STORAGE="$2"
STATE="/var/lib/${DR_LAB:-dr-kubeadm}"
DRIVER=csi.lab.invalid

# The timeout is for a machine that is wiped during the call.
kubectl() { timeout 20 "$LAB" kubectl --request-timeout=5s "$@"; }

make_image() { [ -e "$STORAGE/$1" ] || { mkdir -p "$(dirname "$STORAGE/$1")" && truncate -s 3G "$STORAGE/$1" && mkfs.ext4 -q "$STORAGE/$1"; }; }

# publish MACHINE VOLUME TARGET. All nodes share one loop device, and so one file system.
publish() {
  local image="$STORAGE/$2" device code
  [[ "$2" != replicated/* ]] || make_image "$2"
  [ -e "$image" ] || return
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
    # Like the pod of a real driver, it starts when its node is registered. The kubelet does not repeat a registration that failed.
    kubectl get node "node$number" >/dev/null 2>&1 </dev/null || continue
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
      create) make_image "$name" && kubectl create -f - <<<"$value" ;;
      delete) rm -f "${STORAGE:?}/$value" && kubectl delete pv "$name" </dev/null ;;
      attach) kubectl patch volumeattachment "$name" --subresource=status --type=merge -p '{"status":{"attached":true}}' </dev/null ;;
    esac >/dev/null
  done < <(jq -r --arg driver "$DRIVER" '.items as $all | .items[] | .metadata.name as $name |
    if .kind == "PersistentVolumeClaim" and .spec.volumeName == null and .metadata.annotations["volume.kubernetes.io/storage-provisioner"] == $driver then
      "pvc-\(.metadata.uid)" as $volume | .metadata as $claim | .metadata.annotations["volume.kubernetes.io/selected-node"] as $node |
      (.spec.storageClassName as $wanted | $all[] | select(.kind == "StorageClass" and .metadata.name == $wanted)) as $class |
      select(all($all[]; .metadata.name != $volume) and ($node != null or $class.volumeBindingMode == "Immediate")) |
      ($class.parameters.pathPattern // $volume | gsub("[$][{][.]PVC[.](?<key>[a-z.]*)[}]"; .key as $key | $claim | getpath($key / ".") // "")) as $path |
      "\($class.metadata.name)/\($path)" as $handle |
      "create \($handle) \({apiVersion: "v1", kind: "PersistentVolume",
        metadata: {name: $volume, annotations: {"pv.kubernetes.io/provisioned-by": $driver}},
        spec: {capacity: .spec.resources.requests, accessModes: .spec.accessModes, storageClassName: $class.metadata.name,
          persistentVolumeReclaimPolicy: $class.reclaimPolicy, claimRef: ($claim | {namespace, name, uid}), csi: {driver: $driver, volumeHandle: $handle},
          nodeAffinity: (if $class.parameters.pinned then
            {required: {nodeSelectorTerms: [{matchExpressions: [{key: "kubernetes.io/hostname", operator: "In", values: [$node]}]}]}} else null end)}})"
    elif .kind == "PersistentVolume" and .spec.csi.driver == $driver and .status.phase == "Released" and .spec.persistentVolumeReclaimPolicy == "Delete" then
      "delete \($name) \(.spec.csi.volumeHandle)"
    elif .kind == "VolumeAttachment" and (.status.attached | not) then "attach \($name)"
    else empty end' <<<"$objects")
}

# Like a Longhorn manager that was down when a PersistentVolume was deleted, it never corrects the record of such a volume.
keep_records() {
  local objects action name value space claim type=volumes.longhorn.io
  objects="$(kubectl -n default get "pv,$type" -o json 2>/dev/null </dev/null)" || return 0
  while read -r action name value space claim; do
    case "$action" in
      add) kubectl create -f - <<<"{apiVersion: longhorn.io/v1beta2, kind: Volume, metadata: {name: $name, finalizers: [longhorn.io/record]}}" ;;
      note) kubectl patch "$type" "$name" --subresource=status --type=merge -p "$value" </dev/null ;;
      remove)
        [ "$value" = - ] || kubectl delete pv "$value" --ignore-not-found --wait=false </dev/null
        [ -z "$claim" ] || kubectl -n "$space" delete pvc "$claim" --ignore-not-found --wait=false </dev/null
        kubectl patch "$type" "$name" --type=merge -p '{"metadata":{"finalizers":null}}' </dev/null
        ;;
    esac >/dev/null
  done < <(jq -r --arg driver "$DRIVER" '.items as $all | .items[] | .metadata.name as $name |
    if .kind == "Volume" and .metadata.deletionTimestamp then .status.kubernetesStatus |
      "remove \($name) \(if .pvName == "" then "-" else .pvName end) \(if .lastPVCRefAt == "" then "\(.namespace) \(.pvcName)" else "" end)"
    elif .spec.csi.driver == $driver and .status.phase == "Bound" and (.spec.csi.volumeHandle | test("/pvc-")) then
      (.spec.csi.volumeHandle | sub(".*/"; "")) as $record | [$all[] | select(.kind == "Volume" and .metadata.name == $record)][0] as $found |
      {kubernetesStatus: {pvName: $name, namespace: .spec.claimRef.namespace, pvcName: .spec.claimRef.name, lastPVCRefAt: ""}} as $status |
      if $found == null then "add \($record)" elif $found.status != $status then "note \($record) \({status: $status})" else empty end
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
  [ ! -e "$STORAGE/../records" ] || keep_records
  sleep "${CSI_PAUSE:-1}"
done
