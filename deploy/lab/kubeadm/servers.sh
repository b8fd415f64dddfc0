# shellcheck shell=bash
# Sourced by the kubeadm lab. Images of database servers, from Debian's packages. They are large, so a machine gets one only on request.

# Each image has one account that no machine knows, as an image from a registry has.
SERVER_UID=5432

# make_server_image FILE NAME ACCOUNT PACKAGE...
make_server_image() {
  local file="$1" name="$2" account="$3" root="$1.new/root"
  shift 3
  [ ! -f "$file" ] || return 0
  say "kubeadm lab: building the image $name (about a minute, once)"
  make_base_root
  rm -rf "$file.new"
  mkdir "$file.new"
  cp -a "$BASE_ROOT" "$root"
  chroot "$root" groupadd -g "$SERVER_UID" "$account"
  chroot "$root" useradd -u "$SERVER_UID" -g "$SERVER_UID" -d /tmp "$account"
  mkdir -p "$root/etc/postgresql-common/createcluster.d"
  echo 'create_main_cluster = false' >"$root/etc/postgresql-common/createcluster.d/lab.conf"
  install_into "$root" "$@"
  # PostgreSQL's JIT compiler is a third of its image.
  rm -rf "$root"/usr/share/{doc,man,locale} "$root"/var/{cache/apt,lib/mysql}/* "$root"/usr/lib/*/lib{LLVM,z3}* \
    "$root"/usr/lib/postgresql/*/lib/{bitcode,llvmjit*}
  # Root owns all files of a layer.
  install -d -m 1777 "$root"/run/{postgresql,mysqld}
  (
    cd "$file.new" || exit
    pack_layer root
    pack_image image.tar "lab.invalid/$name:1" null root
  )
  mv "$file.new/image.tar" "$file"
  rm -rf "$file.new"
}

# load_image NAME N...
load_image() {
  local name="$1" file number contents
  shift
  case "$name" in
    postgres) contents=(postgres postgresql-15 patroni) ;;
    mariadb) contents=(mysql mariadb-server mariadb-backup) ;;
    *) fail "'$name' is not a valid image of the lab" "use postgres or mariadb" ;;
  esac
  file="$DR_CACHE/lab/$name-$({ echo "$BASE_ROOT" && cat "$HERE"/{servers,build}.sh; } | sha256sum | cut -c1-12).tar"
  locked lab make_server_image "$file" "$name" "${contents[@]}"
  for number; do
    step "importing $name on machine $number" "start the machine: $0 up $number" run_on "$number" ctr -n k8s.io images import - <"$file"
  done
}
