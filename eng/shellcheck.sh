#!/usr/bin/env bash
# Runs shellcheck on every shell script of the project, including scripts that are not committed yet.
# Usage: eng/shellcheck.sh

# shellcheck source=eng/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
cd "$DR_ROOT"

scripts=()
while IFS= read -r -d '' file; do
  [ -f "$file" ] || continue
  IFS= read -r -n 80 first <"$file" || true
  if [[ "$file" == *.sh || "$first" =~ ^#!.*[/\ ](ba|da)?sh($|\ ) ]]; then
    scripts+=("$file")
  fi
done < <(git ls-files -z --cached --others --exclude-standard)

[ ${#scripts[@]} -gt 0 ] || fail "git lists no shell script in $DR_ROOT" "run this in a git clone of the project"
shellcheck --external-sources "${scripts[@]}" >&2 || fail "shellcheck found problems" "fix the lines above"
