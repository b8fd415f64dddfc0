# shellcheck shell=sh
# Follows volume-places.sh. Edits the staged configuration files of a clone, up to 1 MiB each. It can be killed and repeated.
# $1: the patterns for grep, which select the files
# $2: the script for sed
# $3: a regular expression for the files' paths
# Prints the paths of the edited files, each followed by a zero byte.
# shellcheck disable=SC2154 # the variables come from volume-places.sh
patterns=$1 script=$2 paths=$3

# After that, the files are being moved into place.
if [ ! -d "$new" ] || [ -e "$stage/cleared" ]; then
  exit 0
fi

set -e
export LC_ALL=C
cd "$new"

# The list is kept, because a file that was edited no longer matches. grep exits with 1 if no file matches.
# shellcheck disable=SC2016 # the inner shell expands these
find . -regextype posix-extended -type f -size -1025k -iregex "$paths" \
  -exec sh -c 'grep -lZIiE -e "$0" -- "$@"; [ $? -le 1 ]' "$patterns" {} + >>"$stage/redirected"
xargs -0r sed -Ei -e "$script" -- <"$stage/redirected"
sort -zu "$stage/redirected"
