# shellcheck shell=sh
# Writes the files of an archive to their paths on the host.
#
# Parameters: $1  Dr's folder on the host, which serves as the lock and for staging
#             $2  the id of the run; a replaced file is kept as `PATH.before-RUN`
#             $3  what to do if a file exists with other content: `replace` or `keep`
# Input:      the tar archive, in base64
# Prints:     the path of each file that has other content and was left as it is
# Exit codes: 0, or that of the command that failed

set -e
folder=$1
run=$2
mode=$3

(umask 077; mkdir -p "$folder")
exec 9<"$folder"
flock 9

staged=$folder/files
rm -rf "$staged"
mkdir -m 700 "$staged"
trap 'rm -rf "$staged"' EXIT
base64 -d | tar -C "$staged" -xp

(cd "$staged"; find . -type f) | while IFS= read -r file; do
  target=${file#.}
  if cmp -s "$staged/$file" "$target"; then
    continue
  fi
  if [ -e "$target" ] && [ "$mode" != replace ]; then
    printf '%s\n' "$target"
    continue
  fi

  (umask 022; mkdir -p "$(dirname "$target")")
  if [ -e "$target" ] && [ ! -e "$target.before-$run" ]; then
    cp -p "$target" "$target.before-$run"
  fi

  # The rename leaves no partial file.
  new=$(dirname "$target")/.dr-new
  install -m "$(stat -c %a "$staged/$file")" "$staged/$file" "$new"
  sync "$new"
  mv -fT "$new" "$target"
done
