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

# section HEADING: the lines of one section of the help on stdin, escaped for roff.
section() { sed -n "/^$1:\$/,/^\$/{/^  /p}" | sed 's/\\/\\e/g; s/-/\\-/g; s/ *$//'; }

text() { section "$1" | sed 's/^  /\\\&/'; }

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
printf '.nh\n.ad l\n.SH NAME\n%s \\- %s\n' "${name//-/\\-}" "$(section Description <<<"$help" | xargs -d '\n' | tr -s ' ' | cut -c2-)"
printf '.SH SYNOPSIS\n%s\n' "$(text Usage <<<"$help")"
printf '.SH OPTIONS\n%s\n' "$(rows Options - <<<"$help")"
echo .SH COMMANDS
while read -r command; do
  command_section "$command"
done < <(sed -nE '/^Commands:$/,/^$/s/^  ([a-z-]+).*/\1/p' <<<"$help")
printf '.SH "EXIT STATUS"\n%s\n' "$(rows 'Exit codes' '[0-9]' <<<"$help")"
printf '.SH "SEE ALSO"\nThe manual and the runbooks are in /usr/share/doc/dr.\n'
