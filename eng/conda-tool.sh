#!/usr/bin/env bash
# Runs Helm or actionlint. The first call fetches the program into $DR_CACHE/tools/, without root.
# Usage: eng/conda-tool.sh helm | actionlint [ARGUMENT...]

# shellcheck source=eng/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
# shellcheck source=eng/conda.sh
source "$DR_ROOT/eng/conda.sh"

program="${1:-}"
case "$program" in
  helm) package=kubernetes-helm=4.2.0 ;;
  actionlint) package=actionlint=1.7.12 ;;
  *) fail "'$program' is not a supported tool" "use: eng/conda-tool.sh helm | actionlint" ;;
esac
shift
TARGET="$DR_CACHE/tools/${package/=/-}/$program"

install_tool() {
  [ -x "$TARGET" ] && return
  mkdir -p "$(dirname "$TARGET")"
  local work
  work="$(mktemp -d "$TARGET.XXXXXX")"
  # shellcheck disable=SC2064 # expand now, because the variable is out of scope when the trap runs
  trap "rm -rf '$work'" EXIT
  fetch_conda "$program" "$work/all" "$package"
  # The rename is atomic, so an interrupted run leaves no partial program.
  mv "$work/all/bin/$program" "$TARGET"
}

locked "$program" install_tool
exec "$TARGET" "$@"
