#!/usr/bin/env bash
# Prints the man page of a program, made from the help of all its commands.
# Usage: eng/man-page.sh PROGRAM-FILE DATE

# shellcheck source=eng/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
[ $# -eq 2 ] || fail "expected a program and a date" "use: eng/man-page.sh artifacts/release/dr/dr-service 2026-01-31"
program="$1"
name="$(basename "$program")"
version="$("$program" --version)"
help="$("$program" --help)"
# The overview has its commands in groups, between the usage and the options.
mapfile -t commands < <(sed -nE '/^Usage: /,/^Options:$/s/^  ([a-z][a-z-]*)  .*/\1/p' <<<"$help")
[ ${#commands[@]} -gt 0 ] || fail "the help of $name lists no command" "adapt this script to the layout of $name --help"

escape() { sed 's/\\/\\e/g; s/-/\\-/g; s/ *$//'; }

# text HEADING: the lines of one section of the help on stdin, escaped for roff.
text() { sed -n "/^$1:\$/,/^\$/{/^  /p}" | escape | sed 's/^  /\\\&/'; }

# rows HEADING FIRST: a two-column section as tagged paragraphs. A row starts with a character that matches FIRST; both columns may wrap.
rows() {
  sed -n "/^$1:\$/,/^\$/{/^  /p}" | awk -v first="^  $2" '
    function roff(text) { gsub(/^ +| +$/, "", text); gsub(/  +/, " ", text); gsub(/\\/, "\\\\e", text); gsub(/-/, "\\-", text); return text }
    function flush() { if (left != "") printf ".TP\n\\fB%s\\fR\n\\&%s\n", roff(left), roff(right); left = right = "" }
    NR == 1 { match($0, /[^ ]  +/); column = RSTART + RLENGTH }
    $0 ~ first { flush() }
    { left = left " " substr($0, 1, column - 1); right = right " " substr($0, column) }
    END { flush() }'
}

command_section() {
  local own
  own="$("$program" "$1" --help)"
  echo ".SS $1"
  text Usage <<<"$own"
  echo .PP
  text Description <<<"$own"
  rows Arguments '<' <<<"$own"
  # The common options come last, from --help on.
  sed '/^  -?, -h/,/^$/s/.*//' <<<"$own" | rows Options -
  printf '.PP\nExamples:\n.RS\n'
  text Examples <<<"$own" | sed 's/$/\n.br/'
  echo .RE
}

echo ".TH ${name^^} 1 $2 \"Dr ${version%%+*}\""
printf '.nh\n.ad l\n.SH NAME\n%s \\- %s\n' "${name//-/\\-}" "$(head -n 1 <<<"$help" | escape)"
printf '.SH SYNOPSIS\n%s\n' "$(sed -n 's/^Usage: //p' <<<"$help" | escape)"
printf '.SH OPTIONS\n%s\n' "$(rows Options - <<<"$help")"
echo .SH COMMANDS
for command in "${commands[@]}"; do
  command_section "$command"
done
printf '.SH "EXIT STATUS"\n%s\n' "$("$program" "${commands[0]}" --help | rows 'Exit codes' '[0-9]')"
printf '.SH "SEE ALSO"\nThe manual and the runbooks are in /usr/share/doc/dr.\n'
