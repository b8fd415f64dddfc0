#!/usr/bin/env bash
# Builds the programs of released commits into the cache, and prints the folder of each. Needs the history of the repository.
# Usage: eng/released.sh [COMMIT...]    default: every release in tests/released

# shellcheck source=eng/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

build() {
  local commit="$1" folder="$DR_CACHE/released/$1" project
  [ ! -x "$folder/bin/dr-service" ] || return 0
  git -C "$DR_ROOT" cat-file -e "$commit^{commit}" 2>/dev/null ||
    fail "cannot build the release $commit: this clone lacks its commit" "run: git fetch --unshallow"
  say "release $commit: building it"
  rm -rf "$folder"
  mkdir -p "$folder/source" "$folder/new"
  git -C "$DR_ROOT" archive "$commit" | tar -x -C "$folder/source"
  # The service comes last, because its framework has the newer shared files.
  for project in Dr.Restore Dr.Service; do
    step "the build of $project at $commit" "the .NET 10 SDK is needed: dotnet --version" \
      dotnet build "$folder/source/src/$project" -p:RunAnalyzers=false -p:NuGetAudit=false -nologo -v q
    cp -R "$folder/source/artifacts/bin/$project/debug/." "$folder/new"
  done
  mv "$folder/new" "$folder/bin"
  rm -rf "$folder/source"
}

[ $# -gt 0 ] || set -- "$DR_ROOT"/tests/released/*/
for release; do
  commit="$(basename "$release")"
  locked "released-$commit" build "$commit"
  echo "$DR_CACHE/released/$commit/bin"
done
