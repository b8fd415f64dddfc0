#!/usr/bin/env bash
# Makes the archive that is installed on machines without .NET: both programs, and all pages and files that their hints name, for Linux on x64.
# Result: artifacts/release/dr, and the same folder in dr-linux-x64.tar.gz. Takes about a minute; nothing is done while no source is newer.
# Usage: eng/release.sh

# shellcheck source=eng/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
cd "$DR_ROOT"
FOLDER="$DR_ROOT/artifacts/release"
ARCHIVE="$FOLDER/dr-linux-x64.tar.gz"

is_fresh() {
  [ -f "$ARCHIVE" ] &&
    [ -z "$(find src CHANGELOG.md docs runbooks deploy eng/release.sh Directory.*.props Directory.*.targets -type f -newer "$ARCHIVE" -print -quit)" ]
}

# why: all in one folder share one runtime; the service is laid over the other, since its framework holds the newer of what both have.
# Published into the same folder it would leave there what looks newer: whatever was compiled last, of any version.
publish_both() {
  local project
  for project in Dr.Restore Dr.Service; do
    dotnet publish "src/$project" -c Release -r linux-x64 --self-contained -p:RunAnalyzers=false -p:DebugType=none \
      -p:GenerateDocumentationFile=false --artifacts-path "$DR_ROOT/artifacts/single-file/build" -o "$FOLDER/new/$project" -nologo -v q || return
    mkdir -p "$FOLDER/new/dr"
    cp -R "$FOLDER/new/$project/." "$FOLDER/new/dr"
  done
}

release() {
  is_fresh && return
  local begun="$FOLDER/begun"
  rm -rf "$FOLDER"
  mkdir -p "$FOLDER/new"
  touch "$begun"
  step "publishing both programs" "read the errors above; the .NET 10 SDK is needed: dotnet --version" publish_both
  # why: on the night they are needed there may be no network
  cp -R CHANGELOG.md docs runbooks deploy "$FOLDER/new/dr"
  # why: docs/operations/install.md, and links on machines, name them there
  ln -s deploy/systemd "$FOLDER/new/dr/systemd"
  # why the mode: where it is unpacked the service is not root, whatever the umask is here
  tar -C "$FOLDER/new" --owner=0 --group=0 --mode=go+rX,go-w -czf "$ARCHIVE.new" dr
  # why: a source that changed meanwhile is newer than what was published
  touch -r "$begun" "$ARCHIVE.new"
  mv "$FOLDER/new/dr" "$FOLDER/dr"
  mv "$ARCHIVE.new" "$ARCHIVE"
  rm -rf "$FOLDER/new" "$begun"
}

# why: the same lock as eng/single-file.sh, with which it shares what is compiled
locked single-file release
