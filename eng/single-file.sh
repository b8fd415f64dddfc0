#!/usr/bin/env bash
# Publishes dr-restore as one file that needs no .NET on the machine: artifacts/single-file/dr-restore
# Takes about a minute; skipped if the sources and the commit are unchanged.
# Usage: eng/single-file.sh

# shellcheck source=eng/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
cd "$DR_ROOT"
FOLDER="$DR_ROOT/artifacts/single-file"

is_fresh() {
  [ -x "$FOLDER/dr-restore" ] && [ "$(cat "$FOLDER/.revision" 2>/dev/null)" = "$(revision)" ] &&
    [ -z "$(find src eng/FindingCodes.targets \
      deploy/hardware docs/reference/schema docs/reference/findings.md eng/{single-file,node}.sh Directory.*.props Directory.*.targets -type f -newer "$FOLDER/dr-restore" -print -quit)" ]
}

publish() {
  is_fresh && return
  mkdir -p "$FOLDER"
  revision >"$FOLDER/started"
  eng/node.sh --release
  # Uses a separate build folder, so that a concurrent test build is not disturbed. The compiler settings match
  # eng/release.sh, so its build output is reused.
  step "publishing src/Dr.Restore as one file" "read the errors above; the .NET 10 SDK is needed: dotnet --version" \
    dotnet publish src/Dr.Restore -c Release -r linux-x64 --self-contained -p:PublishSingleFile=true -p:EnableSingleFileAnalyzer=false \
    -p:RunAnalyzers=false -p:DebugType=none -p:GenerateDocumentationFile=false --artifacts-path "$FOLDER/build" -o "$FOLDER/new" -nologo -v q
  # A source that changed during the build must count as newer than the result.
  touch -r "$FOLDER/started" "$FOLDER/new/dr-restore"
  mv "$FOLDER/new/dr-restore" "$FOLDER/dr-restore"
  mv "$FOLDER/started" "$FOLDER/.revision"
  rm -rf "$FOLDER/new"
}

locked single-file publish
