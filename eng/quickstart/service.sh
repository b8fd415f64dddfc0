# shellcheck shell=bash
# Sourced by quickstart.sh: dr-service as it runs every night, with its page on this machine.

PAGE=127.0.0.1:8420

refuse_taken_page() {
  if (exec 3<>"/dev/tcp/${PAGE/://}") 2>/dev/null; then
    fail "something listens on $PAGE already" \
      "end it first; if it is left from an earlier quickstart, run ./quickstart.sh --clean"
  fi
}

start_service() {
  setsid "$PROGRAMS/dr-service" run >"$STAGE/service.log" 2>&1 </dev/null &
  echo $! >"$STAGE/service.pid"
  disown
}

await_proof() {
  local listed
  for _ in $(seq 150); do
    listed="$("$PROGRAMS/dr-restore" list --json)"
    grep -q '"state": "proven"' <<<"$listed" && return
    grep -q '"state": "suspect"' <<<"$listed" && break
    sleep 2
  done
  tail -n 15 "$STAGE/service.log" >&2
  fail "dr-service has not proven the point" "read $STAGE/service.log"
}

ask_page() { # PATH: what the page says there; nothing while nobody answers
  {
    exec 3<>"/dev/tcp/${PAGE/://}"
    printf 'GET %s HTTP/1.0\r\nHost: %s\r\n\r\n' "$1" "$PAGE" >&3
    timeout 5 cat <&3
  } 2>/dev/null
}

await_page() { # why: the store has the proof a moment before the page does
  local shown
  for _ in $(seq 60); do
    shown="$(ask_page /clusters/quickstart)" || true
    grep -q 'class="state proven"' <<<"$shown" && return
    sleep 1
  done
  fail "the page does not show the proven point" "read $STAGE/service.log"
}

offer_page() {
  await_page
  # why: where nobody can press Enter it ends at once, and its address would lead nowhere
  [ -t 0 ] && [ -t 2 ] || return 0
  say "its page: http://$PAGE"
  say "look at it, then press Enter: it ends with everything else here"
  read -r || true # why: Ctrl+D says the same
}

end_service() { kill_recorded TERM "$STAGE/service.pid" "$PROGRAMS/dr-service"; }
