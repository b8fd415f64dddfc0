# shellcheck shell=bash
# Sourced by the kubeadm lab. Images of database servers and Gitea, from Debian's and conda-forge's packages.
# They are large, so a machine gets one only on request.

# Each image has one account that no machine knows, as an image from a registry has.
SERVER_UID=5432
MYSQL_VERSION=8.4.2
GITEA_VERSION=1.25.5

# make_server_root ROOT SUITE
make_server_root() {
  if [ "$2" = bookworm ]; then
    make_base_root
    cp -a "$BASE_ROOT" "$1"
  else
    # why: debootstrap has no script for a suite that is newer than itself, and that of sid fits all
    step "making a root file system of $2" "run it by hand: debootstrap --variant=minbase $2 FOLDER" \
      unshare --mount debootstrap --variant=minbase "$2" "$1" "$(mirror)" sid
    rm -rf "$1"/var/lib/apt/lists/*
  fi
}

# add_unpackaged_files ROOT NAME
add_unpackaged_files() {
  case "$2" in
    # As in the official image, the locale exists only in the locale archive.
    postgis | pgvector) chroot "$1" localedef -i en_US -c -f UTF-8 en_US.UTF-8 ;;
    mysql)
      "$DR_ROOT/eng/mysql.sh" "$MYSQL_VERSION"
      cp -R "$DR_CACHE/mysql/$MYSQL_VERSION" "$1/opt/mysql"
      chmod -R a+rX "$1/opt/mysql"
      ;;
    gitea)
      fetch_conda Gitea "$1.conda" "gitea=$GITEA_VERSION" --no-deps
      install -m 755 "$1.conda/bin/gitea" "$1/usr/local/bin/"
      ;;
  esac
}

# make_server_image FILE NAME SUITE ACCOUNT [PACKAGE...]
make_server_image() {
  local file="$1" name="$2" suite="$3" account="$4" root="$1.new/root"
  shift 4
  [ ! -f "$file" ] || return 0
  say "kubeadm lab: building the image $name (a few minutes, once)"
  rm -rf "$file.new"
  mkdir "$file.new"
  make_server_root "$root" "$suite"
  [ -x "$root/usr/sbin/useradd" ] || install_into "$root" passwd
  chroot "$root" groupadd -g "$SERVER_UID" "$account"
  chroot "$root" useradd -u "$SERVER_UID" -g "$SERVER_UID" -d /tmp "$account"
  mkdir -p "$root/etc/postgresql-common/createcluster.d"
  echo 'create_main_cluster = false' >"$root/etc/postgresql-common/createcluster.d/lab.conf"
  [ $# -eq 0 ] || install_into "$root" "$@"
  add_unpackaged_files "$root" "$name"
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
    postgres) contents=(bookworm postgres postgresql-15 patroni pgbackrest) ;;
    postgis) contents=(bookworm postgres postgresql-15-postgis-3 locales) ;;
    pgvector) contents=(forky postgres postgresql-18-pgvector locales) ;;
    mariadb) contents=(bookworm mysql mariadb-server mariadb-backup) ;;
    mariadb-11) contents=(trixie mysql mariadb-server mariadb-backup) ;;
    mysql) contents=(bookworm mysql) ;;
    gitea) contents=(bookworm git git) ;;
    *) fail "'$name' is not a valid image of the lab" "use postgres, postgis, pgvector, mariadb, mariadb-11, mysql or gitea" ;;
  esac
  file="$DR_CACHE/lab/$name-$({ echo "$BASE_ROOT" && cat "$HERE"/{servers,build}.sh; } | sha256sum | cut -c1-12).tar"
  locked lab make_server_image "$file" "$name" "${contents[@]}"
  for number; do
    step "importing $name on machine $number" "start the machine: $0 up $number" run_on "$number" ctr -n k8s.io images import - <"$file"
  done
}
