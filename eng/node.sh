#!/usr/bin/env bash
# Builds dr-node, the static program that Dr sends to nodes, as artifacts/node/dr-node-CPU. The build of Dr.Modules calls this script,
# and embeds those files. Takes half a minute for each CPU; skipped if the sources are unchanged.
# Usage: eng/node.sh [--release]    --release also builds it for aarch64, because a node may have another CPU than Dr's machine

# shellcheck source=eng/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
cd "$DR_ROOT"
[[ "$*" =~ ^(--release)?$ ]] || fail "'$*' is not an option" "use: eng/node.sh [--release]"
FOLDER="$DR_ROOT/artifacts/node"

sources_digest() {
  { find src/Dr.Node -type f ! -name packages.lock.json -print0 && printf '%s\0' eng/node.sh Directory.*.props; } |
    LC_ALL=C sort -z | xargs -0 sha256sum | sha256sum
}

is_debian() { grep -qsx ID=debian /etc/os-release; }

# build CPU RUNTIME OPTION...
build() {
  local cpu="$1" runtime="$2"
  shift 2
  # The variables of a calling build would change this one.
  step "building dr-node for $cpu" "read the errors above; it needs the packages that eng/packages.sh lists for node, or for node-arm64" \
    env -u MSBuildExtensionsPath -u MSBuildSDKsPath -u MSBuildLoadMicrosoftTargetsReadOnly \
    dotnet publish src/Dr.Node -c Release -r "$runtime" -p:NodeProgram=true -p:RunAnalyzers=false -p:DebugType=none \
    -p:GenerateDocumentationFile=false --disable-build-servers --artifacts-path "$FOLDER/build" -o "$FOLDER/build/$cpu" -nologo -v q "$@"
  install "$FOLDER/build/$cpu/dr-node" "$FOLDER/new"
  mv "$FOLDER/new" "$FOLDER/dr-node-$cpu"
}

build_all() {
  local digest
  digest="$(sources_digest)"
  mkdir -p "$FOLDER"
  # A program of other sources may not understand Dr's messages.
  if [ "$(cat "$FOLDER/sources" 2>/dev/null)" != "$digest" ]; then
    rm -f "$FOLDER"/dr-node-*
    echo "$digest" >"$FOLDER/sources"
  fi
  if [ ! -f "$FOLDER/dr-node-x86_64" ]; then
    if is_debian; then eng/packages.sh node; fi
    build x86_64 linux-x64 -p:CppCompilerAndLinker=gcc
  fi
  if [ $# -eq 0 ] || [ -f "$FOLDER/dr-node-aarch64" ]; then
    return
  elif is_debian; then
    eng/packages.sh node-arm64
    build aarch64 linux-arm64 -p:CppCompilerAndLinker=clang-14 -p:ObjCopyName=aarch64-linux-gnu-objcopy
  else
    say "warning: dr-node for arm64 nodes is left out, because this machine is not a Debian system"
  fi
}

locked node build_all "$@"
