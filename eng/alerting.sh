#!/usr/bin/env bash
# Fetches the programs that test alerts and metrics into $DR_CACHE/alerting/, without root and without changing this
# machine's packages; nothing is started:
#   bin/promtool     checks metrics, alerting rules and their tests
#   bin/prometheus   scrapes the metrics, and evaluates rules and dashboard on them
#   python/          aiosmtpd, a mail server for /usr/bin/python3
# Usage: eng/alerting.sh    Skips the download if they are cached.

# shellcheck source=eng/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
# shellcheck source=eng/apt-sources.sh
source "$DR_ROOT/eng/apt-sources.sh"

TARGET="$DR_CACHE/alerting"

install_alerting() {
  [ -x "$TARGET/bin/prometheus" ] && return
  say "alerting: fetching Prometheus and aiosmtpd"
  local work
  work="$(mktemp -d)"
  # shellcheck disable=SC2064 # expand now, because the variable is out of scope when the trap runs
  trap "rm -rf '$work' '$TARGET.new'" EXIT
  fetch_packages "Prometheus and aiosmtpd" "$work" bookworm \
    prometheus python3-aiosmtpd python3-public python3-attr
  rm -rf "$TARGET.new"
  mkdir -p "$TARGET.new/bin"
  cp "$work"/root/usr/bin/{prometheus,promtool} "$TARGET.new/bin/"
  cp -r "$work/root/usr/lib/python3/dist-packages" "$TARGET.new/python"
  # The rename is atomic, so an interrupted run leaves no partial folder.
  rm -rf "$TARGET"
  mv "$TARGET.new" "$TARGET"
  say "alerting: $("$TARGET/bin/promtool" --version | head -n 1)"
}

locked alerting install_alerting
