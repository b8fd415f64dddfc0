# shellcheck shell=bash
# Sourced by site.sh. The volume logs is slow on demand: a backup lists it before and after the upload, and the nodes' find waits then.

create_slow_disk() {
  mkdir -p slow/bin
  cat >slow/bin/find <<'SCRIPT'
#!/bin/sh
snapshots=/mnt/primary/dr/site/volumes/namespaces/other/volumes/snapshots
is_slow() { [ -e /mnt/slow/before-upload ] || /usr/bin/find $snapshots -type f -newer /mnt/slow/after-upload 2>/dev/null | grep -q .; }
if [ "$1" = /mnt/volumes/logs/ ] && is_slow; then
  touch /mnt/slow/waiting
  while [ -e /mnt/slow/before-upload ] || [ -e /mnt/slow/after-upload ]; do sleep 0.2; done
fi
exec /usr/bin/find "$@"
SCRIPT
  chmod +x slow/bin/find
}

# slow_down before-upload|after-upload
slow_down() { rm -f slow/waiting && touch "slow/$1"; }
speed_up() { rm slow/*-upload; }
