# shellcheck shell=bash
# Sourced by the kubeadm lab. Builds the machines' root file system and the container images, once, below $BUILT.
# There is no image registry: each image is assembled from stock binaries under the name that kubeadm asks for.

# shellcheck source=eng/conda.sh
source "$DR_ROOT/eng/conda.sh"

NODE_PACKAGES=(containerd runc containernetworking-plugins iptables busybox-static conntrack socat)

make_node_root() {
  local root="$1"
  cp -a "$BASE_ROOT" "$root"
  install_into "$root" "${NODE_PACKAGES[@]}"
  rm -f "$root/etc/resolv.conf"
  # why: CoreDNS needs one upstream server, even if it never answers
  echo "nameserver $NETWORK.1" >"$root/etc/resolv.conf"
  # As on real kubeadm nodes, etcd exists only in its image.
  install -m 755 "$KUBERNETES"/{kubeadm,kubelet,kubectl} "$root/usr/bin/"
  cp -R --no-preserve=mode "$HERE/root/." "$root/"
  install -m 755 "$HERE/../worker/usr/local/sbin/kubelet-in-lab" "$root/usr/local/sbin/"
  chroot "$root" systemctl -q enable containerd kubelet
}

# copy_with_libraries ROOT TARGET FILE...
copy_with_libraries() {
  local root="$1" target="$2" file needed
  shift 2
  for file; do
    for needed in "$file" $(chroot "$root" ldd "$file" 2>/dev/null | grep -o '/[^ ]*'); do
      mkdir -p "$target$(dirname "$needed")"
      chroot "$root" cat "$needed" >"$target$needed"
      chmod 755 "$target$needed"
    done
  done
}

# pack_layer NAME: packs the folder NAME of the current directory.
pack_layer() {
  tar --sort=name --mtime=@0 --owner=0 --group=0 --numeric-owner -C "$1" -cf "$1.tar" .
  sha256sum <"$1.tar" | cut -d' ' -f1 >"$1.sum"
}

# pack_image FILE NAME ENTRYPOINT-JSON LAYER...: an archive for `ctr images import`.
pack_image() {
  local file="$1" name="$2" entrypoint="$3" layer ids="" tars=""
  shift 3
  for layer; do
    ids+="\"sha256:$(cat "$layer.sum")\","
    tars+="\"$layer.tar\","
  done
  printf '{"architecture":"amd64","os":"linux","config":{"Env":["PATH=/usr/local/bin:/usr/sbin:/bin"],"Entrypoint":%s},"rootfs":{"type":"layers","diff_ids":[%s]}}' \
    "$entrypoint" "${ids%,}" >config.json
  printf '[{"Config":"config.json","RepoTags":["%s"],"Layers":[%s]}]' "$name" "${tars%,}" >manifest.json
  tar -cf "$file" manifest.json config.json "${@/%/.tar}"
}

# make_images ROOT TARGET: works in the current directory.
make_images() {
  local root="$1" target="$2" name program link
  mkdir -p "$target" base/{bin,tmp,etc}
  chmod 1777 base/tmp
  cp "$root/bin/busybox" base/bin/
  for name in $("$root/bin/busybox" --list); do [ "$name" = busybox ] || ln -s busybox "base/bin/$name"; done
  copy_with_libraries "$root" base /lib/x86_64-linux-gnu/lib{c.so.6,resolv.so.2,pthread.so.0,dl.so.2}
  pack_layer base

  kubeadm_config 1 >kubeadm.yaml
  "$KUBERNETES/kubeadm" config images list --config kubeadm.yaml >names
  sed -i "s#sandbox_image = .*#sandbox_image = \"$(grep /pause: names)\"#" "$root/etc/containerd/config.toml"
  pack_image "$target/pause.tar" "$(grep /pause: names)" '["/bin/sh","-c","trap exit TERM INT; sleep 2147483647 & wait"]' base
  pack_image "$target/busybox.tar" lab.invalid/busybox:1 null base

  fetch_conda CoreDNS "$PWD/conda" "coredns=$COREDNS_VERSION"
  for program in "$KUBERNETES"/kube-{apiserver,controller-manager,scheduler,proxy} "$ETCD/etcd" conda/bin/coredns; do
    name="$(basename "$program")"
    mkdir -p "$name/usr/local/bin"
    cp "$program" "$name/usr/local/bin/"
    case "$name" in
      etcd) cp "$ETCD"/etcd{ctl,utl} etcd/usr/local/bin/ ;;
      kube-proxy)
        copy_with_libraries "$root" "$name" /usr/sbin/xtables-nft-multi /lib/x86_64-linux-gnu/libm.so.6
        mkdir -p "$name/usr/lib/x86_64-linux-gnu"
        cp -a "$root/usr/lib/x86_64-linux-gnu/xtables" "$name/usr/lib/x86_64-linux-gnu/"
        for link in ip{,6}tables{,-save,-restore}; do ln -s xtables-nft-multi "$name/usr/sbin/$link"; done
        ;;
    esac
    pack_layer "$name"
    pack_image "$target/$name.tar" "$(grep "/$name:" names)" "[\"/usr/local/bin/$name\"]" base "$name"
  done
}

build() {
  [ ! -d "$BUILT" ] || return 0
  say "kubeadm lab: building the root file system and the images (about two minutes, once)"
  make_base_root
  rm -rf "$BUILT.new"
  mkdir -p "$BUILT.new/work"
  make_node_root "$BUILT.new/root"
  (
    cd "$BUILT.new/work" || exit
    make_images "$BUILT.new/root" "$BUILT.new/images"
  )
  rm -rf "$BUILT.new/work"
  mv "$BUILT.new" "$BUILT"
}
