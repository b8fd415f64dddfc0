# shellcheck shell=sh
# Runs in the data directory of MariaDB or MySQL. Finds the tables whose rows are in memory or on another server, by their definitions.
# Prints `has TRAIT NAME` for each, with the name in hex, and `checked TRAIT` if it has found all.

# find_tables TRAIT ENGINES
find_tables() {
  # A file .frm has the engine between two zero bytes, or for its partitions after a byte 1 or in their text. grep ends with 1 if it finds none.
  # shellcheck disable=SC2016 # the inner shell expands these
  files=$(find . -mindepth 2 -maxdepth 2 ! -path './mysql/*' ! -path './sys/*' ! -path './performance_schema/*' \
    \( -name '*.frm' -o -name '*.sdi' \) \
    -exec sh -c 'LC_ALL=C grep -lazE "$0" "$@" || [ $? = 1 ]' "^($2)\$|$(printf '\001').($2)|ENGINE = ($2)|\"engine\":\"($2)\"" {} + 2>/dev/null) || return 0
  printf '%s\n' "$files" | while read -r file; do
    name=${file#./}
    [ -z "$name" ] || echo "has $1 $(printf %s "${name%.*}" | tr / . | od -An -v -tx1 | tr -d ' \n')"
  done
  echo "checked $1"
}

find_tables MemoryTables MEMORY
find_tables RemoteAccess 'FEDERATED|CONNECT|SPIDER|SPHINX|S3'
