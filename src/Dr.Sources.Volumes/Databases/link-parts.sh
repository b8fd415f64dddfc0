# shellcheck shell=sh
# Runs in the sandbox, in the data directory. While a script runs, the entries that lead to the server's other directories are links to those.
# $1: the script
# $2: the names of those entries, one on each line, in the order of /dr/1, /dr/2 and so on. An absolute path has no entry.
# Further parameters are for the script.
set -f
script=$1 parts=$2 number=0 linked=
shift 2
IFS='
'

for part in $parts; do
  number=$((number + 1))
  if [ "${part#/}" = "$part" ]; then
    mv "./$part" ".dr-part-$number" && ln -s "/dr/$number" "./$part" || exit 1
    linked="$number $part$IFS$linked"
  fi
done

# The dynamic linker has no cache here.
if [ -n "${server:-}" ]; then
  export PATH="${server%/*}:${server%/*/*}/bin:$PATH" LD_LIBRARY_PATH="${server%/*/*}/lib:/opt/bitnami/common/lib:/usr/local/lib"
fi
/bin/sh -c "$script" sh "$@"
code=$?

for entry in $linked; do
  rm "./${entry#* }" && mv ".dr-part-${entry%% *}" "./${entry#* }" || exit 1
done
exit $code
