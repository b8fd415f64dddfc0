#!/usr/bin/env bash
# Builds the packages of a release in artifacts/release/. Takes a few minutes; skipped if the sources and the commit are unchanged.
#   dr/, dr-linux-x64.tar.gz   both programs for machines without .NET, restic, etcd, and all pages and files that their hints refer to
#   dr-linux-x64.deb           the same as a Debian package; left out if this machine has no dpkg-deb
#   dr-*.nupkg                 both programs as .NET tools
#   dr-image-*, dr-chart.tgz   the container image and the Helm chart; see eng/image.sh
#   SHA256SUMS                 the checksums of these files
# Usage: eng/release.sh [--arm64] [--no-image]
#   --arm64      also builds the archive and the Debian package for that CPU, in artifacts/release-arm64/
#   --no-image   leaves out the image and the chart, which need a container engine or root

# shellcheck source=eng/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
cd "$DR_ROOT"
for option; do
  [[ "$option" =~ ^--(arm64|no-image)$ ]] || fail "'$option' is not an option" "use: eng/release.sh [--arm64] [--no-image]"
done
NATIVE="$DR_ROOT/artifacts/release"
BUILD=(-c Release -p:RunAnalyzers=false -p:DebugType=none -p:GenerateDocumentationFile=false
  --artifacts-path "$DR_ROOT/artifacts/single-file/build" -nologo -v q)
HINT="read the errors above; the .NET 10 SDK is needed: dotnet --version"

is_fresh() {
  [ -f "$SUMS" ] && [ "$(cat "$FOLDER/.revision")" = "$(revision)" ] &&
    [ -z "$(find src CHANGELOG.md docs runbooks deploy eng/{release,image,node,deb,man-page,restic,etcd}.sh Directory.*.props Directory.*.targets \
      -type f -newer "$SUMS" -print -quit)" ]
}

# Both programs share one runtime in one folder. The service is copied last, because its framework has the newer shared files.
# Publishing directly into one folder would keep whichever file was compiled last, regardless of its version.
publish_both() {
  local project
  for project in Dr.Restore Dr.Service; do
    dotnet publish "src/$project" -r "$RUNTIME" --self-contained "${BUILD[@]}" -o "$FOLDER/new/$project" || return
    mkdir -p "$FOLDER/new/dr"
    cp -R "$FOLDER/new/$project/." "$FOLDER/new/dr"
  done
}

# A node may have another CPU than Dr's machine, so every package has both.
add_restic() {
  local target="$FOLDER/new/dr/restic"
  install -D -m 644 deploy/restic/LICENSE "$target/LICENSE"
  eng/restic.sh
  install "$DR_CACHE/restic/bin/restic" "$target/restic-x86_64"
  if grep -qsx ID=debian /etc/os-release || [ "$RUNTIME" = linux-arm64 ]; then
    eng/restic.sh --arm64
    install "$DR_CACHE/restic-arm64/restic" "$target/restic-aarch64"
  else
    say "warning: restic for arm64 nodes is left out, because this machine is not a Debian system"
  fi
}

# Proofs use these if the cluster's own cannot be had.
add_etcd() {
  local version=3.5.16
  if [ "$RUNTIME" = linux-arm64 ]; then
    eng/etcd.sh --arm64
    version+=-arm64
  elif grep -qsx ID=debian /etc/os-release; then
    eng/etcd.sh "$version"
  else
    say "warning: etcd is left out, because this machine is not a Debian system"
    return
  fi
  install -D -t "$FOLDER/new/dr/etcd" "$DR_CACHE/etcd/$version"/{etcd,etcdutl}
}

pack_tools() {
  local project
  for project in Dr.Restore Dr.Service; do
    dotnet pack "src/$project" "${BUILD[@]}" -o "$FOLDER/new" || return
  done
}

pack_archive() {
  # The network may be down during a disaster, when these pages are needed.
  cp -R CHANGELOG.md LICENSE docs runbooks deploy "$FOLDER/new/dr"
  # docs/guides/install.md and links on installed machines use these paths.
  ln -s deploy/systemd "$FOLDER/new/dr/systemd"
  # The service does not run as root, so the mode must not depend on this machine's umask.
  tar -C "$FOLDER/new" --owner=0 --group=0 --mode=go+rX,go-w -czf "$FOLDER/new/dr-$RUNTIME.tar.gz" dr
}

pack_deb() {
  if command -v dpkg-deb >/dev/null; then
    step "building the Debian package" "read the errors above" eng/deb.sh "$FOLDER/new/dr" "$FOLDER/new/dr-$RUNTIME.deb" "$@"
  else
    say "warning: the Debian package is left out, because this machine has no dpkg-deb"
  fi
}

# release RUNTIME FOLDER
release() {
  RUNTIME="$1" FOLDER="$2" SUMS="$2/SHA256SUMS"
  is_fresh && return
  rm -rf "$FOLDER"
  mkdir -p "$FOLDER/new"
  revision >"$FOLDER/.revision"
  eng/node.sh --release
  step "publishing both programs" "$HINT" publish_both
  add_restic
  add_etcd
  pack_archive
  if [ "$RUNTIME" = linux-x64 ]; then
    step "packing the .NET tools" "$HINT" pack_tools
    pack_deb
  else
    pack_deb arm64 "$NATIVE/dr"
  fi
  (cd "$FOLDER/new" && sha256sum dr-* >SHA256SUMS)
  # A source that changed during the build must count as newer than the result.
  touch -r "$FOLDER/.revision" "$FOLDER/new/SHA256SUMS"
  # The checksums come last, because they mark the release as complete.
  mv "$FOLDER"/new/{dr,dr-*,SHA256SUMS} "$FOLDER"
  rm -rf "$FOLDER/new"
}

# Uses the same lock as eng/single-file.sh, because they share build output.
locked single-file release linux-x64 "$NATIVE"
[[ " $* " == *" --no-image "* ]] || eng/image.sh
[[ " $* " != *" --arm64 "* ]] || locked single-file release linux-arm64 "$NATIVE-arm64"
