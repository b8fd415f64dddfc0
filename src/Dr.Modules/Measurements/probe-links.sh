# shellcheck shell=sh
# Probes ports of the peers of this host, all in parallel.
#
# Parameters: $1  the time limit of one probe, in seconds
# Input:      one probe on each line, quoted for the shell: `tcp|udp INDEX ADDRESS PORT TOKEN PEER`.
#             For TCP, TOKEN is what Dr's listener sends, or `-` if a service has the port. For UDP, it is what to send.
# Prints:     `tcp|udp INDEX EXIT-CODE OUTPUT` for each probe, and `rtt PEER MILLISECONDS` for each measured round trip
# Exit code:  0

limit=$1
LC_ALL=C
export LC_ALL
newline='
'

# bash can connect without any other program, and is on every known host. nc is the fallback.
if command -v bash >/dev/null 2>&1; then
  caller=bash
elif command -v nc >/dev/null 2>&1; then
  caller=nc
else
  caller=none
fi

# Prints $1 as one line, with one write. The probes run in parallel, and their lines must not mix.
# shellcheck disable=SC2317 # tcp and udp call it.
print_line() {
  set -f
  IFS="$newline"
  # shellcheck disable=SC2086 # The text is split into its lines.
  set -- $1
  IFS=' '
  printf '%s\n' "$*"
}

# A bash script with the parameters ADDRESS PORT TOKEN SECONDS PEER. It prints `open`, and the token that it receives.
# The round trip comes from the kernel, because a time measured here would include the delays of a busy host.
# In the output of ss, the script's own connection has ("bash",pid=12,fd=3) or, with an old ss, ("bash",12,3).
# shellcheck disable=SC2016 # bash expands the variables.
connect_bash='exec 3<>"/dev/tcp/$1/$2" || exit 1
  echo open
  all=$(ss -tinp "dport = :$2" 2>/dev/null)
  own=${all#*[=,]$$,}
  if [ "$own" != "$all" ] && [[ $own =~ [[:space:]]rtt:([0-9.]+) ]]; then
    printf "rtt %s %s\n" "$5" "${BASH_REMATCH[1]}" >&9
  fi
  if [ "$3" != - ]; then
    IFS= read -t "$4" -r word <&3
    printf "%s\n" "$word"
  fi'

# shellcheck disable=SC2317 # probe_all calls it through eval.
tcp() {
  index=$1
  address=$2
  port=$3
  token=$4
  peer=$5
  case $caller in
    bash)
      out=$(timeout "$limit" bash -c "$connect_bash" bash "$address" "$port" "$token" 3 "$peer" 2>&1)
      code=$?
      # A busy host accepts at once and sends its token later, so the time may end before the token is complete.
      case "$token $out" in
        "- "* | *" open"*"$token") ;;
        *" open"*)
          out=$(timeout 20 bash -c "$connect_bash" bash "$address" "$port" "$token" 18 "$peer" 2>&1)
          code=$?
          ;;
      esac
      ;;
    nc)
      out=$(timeout "$limit" nc -v -w 3 "$address" "$port" 2>&1 </dev/null)
      code=$?
      if [ "$code" -eq 0 ]; then
        out="open $out"
      fi
      ;;
    none)
      out="neither bash nor nc is there"
      code=127
      ;;
  esac
  print_line "tcp $index $code $out"
}

# A bash script with the parameters ADDRESS PORT TOKEN. It sends the token three times.
# The listener does not reply. The read waits briefly, and fails if a router rejects the last datagram.
# shellcheck disable=SC2016 # bash expands the variables.
send_bash='exec 3<>"/dev/udp/$1/$2" || exit 1
  for i in 1 2 3; do printf "%s\n" "$3" >&3 || exit 1; IFS= read -r -t 0.2 word <&3; [ $? -ne 1 ] || exit 1; done'

# shellcheck disable=SC2317 # probe_all calls it through eval.
udp() {
  index=$1
  address=$2
  port=$3
  token=$4
  case $caller in
    bash)
      out=$(timeout "$limit" bash -c "$send_bash" bash "$address" "$port" "$token" 2>&1)
      code=$?
      ;;
    nc)
      out=$(printf '%s\n' "$token" | timeout "$limit" nc -u -w 1 "$address" "$port" 2>&1)
      code=0
      ;;
    none)
      out="neither bash nor nc is there"
      code=127
      ;;
  esac
  print_line "udp $index $code $out"
}

# Runs each probe of the protocol $1 in a subshell of its own, and waits for all of them.
probe_all() {
  printf '%s\n' "$probes" | {
    while read -r protocol arguments; do
      if [ "$protocol" = "$1" ]; then
        set -f
        eval "$protocol $arguments" &
      fi
    done
    wait
  }
}

# The output of a probe is captured, so it reports its round trip through this descriptor.
exec 9>&1
probes=$(cat)
probe_all tcp &
probe_all udp
wait
exit 0
