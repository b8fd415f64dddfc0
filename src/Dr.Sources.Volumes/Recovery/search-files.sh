# shellcheck shell=sh
# Follows volume-places.sh. Searches the text files of a volume, and prints what grep prints, with a zero byte after each path.
# $1: an option for grep, -l or -H
# $2: the patterns for grep
# $3: a regular expression for the paths to skip
# Further parameters are tests for find.
# shellcheck disable=SC2154 # the variables come from volume-places.sh
option=$1 patterns=$2 skipped=$3
shift 3

set -e
export LC_ALL=C option
cd "$path"

# grep exits with 1 if no file matches.
# shellcheck disable=SC2016 # the inner shell expands these
find . -regextype posix-extended -iregex "$skipped" -prune -o -type f "$@" \
  -exec sh -c 'grep "$option" -ZIiE -e "$0" -- "$@"; [ $? -le 1 ]' "$patterns" {} +
