# shellcheck shell=bash
# Sourced by the benchmarks that run in the kubeadm lab: records the result of each round, and prints the summary.

# shellcheck source=eng/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../eng/lib.sh"

declare -A results

seconds_since() { awk -v from="$1" -v to="$EPOCHREALTIME" 'BEGIN { printf "%.1f", to - from }'; }

# record NAME VALUE: the result of the next round.
record() {
  results[$1]+="$2"$'\n'
  say "$1: $2"
}

median() {
  printf %s "${results[$1]}" | sort -g |
    awk '{ value[NR] = $1 } END { print (value[int((NR + 1) / 2)] + value[int(NR / 2) + 1]) / 2 }'
}

# compare OURS CONTENDER...: a table with the medians, their ratio, and the lowest and highest ratio of a round.
compare() {
  local theirs
  printf '| %s | contender | its time | ratio | range |\n| --- | --- | --- | --- | --- |\n' "$1"
  for theirs in "${@:2}"; do
    paste <(printf %s "${results[$1]}") <(printf %s "${results[$theirs]}") | awk '{ print $1 / $2 }' | sort -g |
      awk -v name="$theirs" -v ours="$(median "$1")" -v theirs="$(median "$theirs")" '
        NR == 1 { lowest = $1 }
        { highest = $1 }
        END { printf "| %.1f s | %s | %.1f s | %.2f | %.2f to %.2f |\n", ours, name, theirs, ours / theirs, lowest, highest }'
  done
}
