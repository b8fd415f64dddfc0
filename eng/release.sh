#!/usr/bin/env bash
# Builds the Linux x64 archive for machines without .NET: both programs, and all pages and files that their hints refer to.
# Result: artifacts/release/dr, and the same folder in dr-linux-x64.tar.gz. Takes about a minute; skipped if no source has changed.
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

# Both programs share one runtime in one folder. The service is copied last, because its framework has the newer shared files.
# Publishing directly into one folder would keep whichever file was compiled last, regardless of its version.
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
  local started="$FOLDER/started"
  rm -rf "$FOLDER"
  mkdir -p "$FOLDER/new"
  touch "$started"
  step "publishing both programs" "read the errors above; the .NET 10 SDK is needed: dotnet --version" publish_both
  # The network may be down during a disaster, when these pages are needed.
  cp -R CHANGELOG.md LICENSE docs runbooks deploy "$FOLDER/new/dr"
  # docs/operations/install.md and links on installed machines use these paths.
  ln -s deploy/systemd "$FOLDER/new/dr/systemd"
  # The service does not run as root, so the mode must not depend on this machine's umask.
  tar -C "$FOLDER/new" --owner=0 --group=0 --mode=go+rX,go-w -czf "$ARCHIVE.new" dr
  # A source that changed during the build must count as newer than the result.
  touch -r "$started" "$ARCHIVE.new"
  mv "$FOLDER/new/dr" "$FOLDER/dr"
  mv "$ARCHIVE.new" "$ARCHIVE"
  rm -rf "$FOLDER/new" "$started"
}

# Uses the same lock as eng/single-file.sh, because they share build output.
locked single-file release
