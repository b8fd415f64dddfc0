# shellcheck shell=bash
# Sourced by quickstart.sh: runs dr-service as in production, with its web page on this machine.

PAGE=127.0.0.1:8420

refuse_taken_page() {
  if (exec 3<>"/dev/tcp/${PAGE/://}") 2>/dev/null; then
    fail "$PAGE is already in use" \
      "stop the process that listens there; if it is left from an earlier quickstart, run ./quickstart.sh --clean"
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

await_covered() { # TIME: waits until the service has stored the changes of etcd up to it
  for _ in $(seq 150); do
    "$PROGRAMS/dr-restore" ls latest etcd:/quickstart/ --at "$1" >/dev/null 2>&1 && return
    sleep 2
  done
  fail "dr-service has not stored the changes" "read $STAGE/service.log"
}

undo_a_change() {
  etcdctl put /quickstart/ready yes >/dev/null
  # The restore has ended the old cluster's history, so the service first takes a new point.
  await_covered now
  say "\$ kubectl -n shop create configmap motto --from-literal=text='written after the last point'"
  kubectl_quickstart -n shop create configmap motto --from-literal=text='written after the last point'
  say "\$ kubectl -n shop delete configmap motto"
  kubectl_quickstart -n shop delete configmap motto
  await_covered "$(date -u +%FT%T.%3NZ)"
  run "$PROGRAMS/dr-restore" history cm/motto -n shop
  KUBECONFIG="$STAGE/kubernetes/admin.kubeconfig" run "$PROGRAMS/dr-restore" restore cm/motto -n shop --before-deletion --yes --quiet
  say "\$ kubectl -n shop get configmap motto"
  kubectl_quickstart -n shop get configmap motto -o 'jsonpath={.data.text}{"\n"}'
}

ask_page() { # PATH: prints the response; prints nothing if the service does not answer
  {
    exec 3<>"/dev/tcp/${PAGE/://}"
    printf 'GET %s HTTP/1.0\r\nHost: %s\r\n\r\n' "$1" "$PAGE" >&3
    timeout 5 cat <&3
  } 2>/dev/null
}

await_page() { # the proof reaches the store shortly before the page shows it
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
  # Without a terminal the service stops immediately, so its address would be useless.
  [ -t 0 ] && [ -t 2 ] || return 0
  say "web page: http://$PAGE"
  say "open it, then press Enter to stop the service and everything else"
  read -r || true # Ctrl+D works too
}

end_service() { kill_recorded TERM "$STAGE/service.pid" "$PROGRAMS/dr-service"; }
