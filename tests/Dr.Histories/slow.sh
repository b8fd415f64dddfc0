# shellcheck shell=bash
# Sourced by site.sh. The volume logs is slow on demand: its restic waits, before or after the upload.

create_slow_disk() {
  mkdir -p slow/bin
  ln -s "$DR_CACHE/restic/bin/restic" slow/stock
  cat >slow/bin/restic <<'SCRIPT'
#!/bin/sh
case "$* " in *' backup '*--tag=*other/logs' '*) ;; *) exec /mnt/slow/stock "$@" ;; esac
wait_while() { while [ -e "/mnt/slow/$1" ]; do touch /mnt/slow/waiting && sleep 0.2; done; }
wait_while before-upload
/mnt/slow/stock "$@"
code=$?
wait_while after-upload
exit $code
SCRIPT
  chmod +x slow/bin/restic
  # Dr would prefer the restic of its package.
  [ ! -d "$DR_PROGRAMS/restic" ] || mount -t tmpfs none "$DR_PROGRAMS/restic"
}

# slow_down before-upload|after-upload
slow_down() { rm -f slow/waiting && touch "slow/$1"; }
speed_up() { rm slow/*-upload; }
