#!/usr/bin/env bash
# Builds the Debian package from the folder of a release. eng/release.sh calls this script. It needs dpkg-deb, but not root.
# Usage: eng/deb.sh RELEASE-FOLDER DEB-FILE [ARCHITECTURE NATIVE-FOLDER]
# For another architecture than amd64, NATIVE-FOLDER has the same release in a form that runs here.

# shellcheck source=eng/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
[ $# -eq 2 ] || [ $# -eq 4 ] || fail "expected a folder and a file" "use: eng/deb.sh artifacts/release/dr dr-linux-x64.deb"
umask 022
RELEASE="$1" ARCHITECTURE="${3:-amd64}" NATIVE="${4:-$1}"
DEBIAN="$DR_ROOT/deploy/debian"
ROOT="$(mktemp -d "$2.XXXXXX")"
trap 'rm -rf "$ROOT"' EXIT
DOCS="$ROOT/usr/share/doc/dr"
DATE="$(date -u -R -d "@${SOURCE_DATE_EPOCH:-$(date +%s)}")"
VERSION="$("$NATIVE/dr-service" --version)"
VERSION="${VERSION%%+*}"
# dpkg sorts 0.2.0~alpha before 0.2.0, as SemVer sorts 0.2.0-alpha. A hyphen would start a Debian revision.
VERSION="$(sed 's/-/~/; s/-/./g' <<<"$VERSION")"

# put PATH: writes stdin to a file of the package.
put() { install -D -m 644 /dev/stdin "$ROOT/$1"; }

add_files() {
  mkdir -p "$ROOT/usr/lib/dr" "$ROOT/usr/bin" "$DOCS"
  cp -R "$RELEASE/." "$ROOT/usr/lib/dr"
  mv "$ROOT/usr/lib/dr"/{CHANGELOG.md,LICENSE,docs,runbooks,deploy} "$DOCS"
  mv "$ROOT/usr/lib/dr/restic/LICENSE" "$DOCS/LICENSE.restic"
  rm "$ROOT/usr/lib/dr/systemd"
  find "$ROOT/usr/lib/dr" -type f \( -name '*.dll' -o -name '*.so' -o -name '*.json' \) -exec chmod 644 {} +
  sed 's|/opt/dr/|/usr/lib/dr/|' "$RELEASE/systemd/dr-service.service" | put lib/systemd/system/dr-service.service
  install "$RELEASE/systemd/as-dr-service" "$ROOT/usr/bin"
  gzip -9n <"$DEBIAN/as-dr-service.1" | put usr/share/man/man1/as-dr-service.1.gz
  put usr/share/lintian/overrides/dr <"$DEBIAN/lintian-overrides"
  put usr/share/doc/dr/copyright <"$DEBIAN/copyright"
  printf 'dr (%s) unstable; urgency=medium\n\n  * See CHANGELOG.md.\n\n -- %s  %s\n' \
    "$VERSION" "$(sed -n 's/^Maintainer: //p' "$DEBIAN/control")" "$DATE" | gzip -9n | put usr/share/doc/dr/changelog.gz
}

add_program() {
  local name="$1" program="$NATIVE/$1"
  ln -s "../lib/dr/$name" "$ROOT/usr/bin/$name"
  "$program" completion bash | put "usr/share/bash-completion/completions/$name"
  "$program" completion fish | put "usr/share/fish/vendor_completions.d/$name.fish"
  # zsh runs this file at the first Tab, so the file must also call the function that it defines.
  { "$program" completion zsh && echo "_${name//-/_} \"\$@\""; } | put "usr/share/zsh/vendor-completions/_$name"
  "$DR_ROOT/eng/man-page.sh" "$program" "$(date -u -d "$DATE" +%F)" | gzip -9n | put "usr/share/man/man1/$name.1.gz"
}

add_control() {
  sed "s/@VERSION@/$VERSION/; s/@ARCHITECTURE@/$ARCHITECTURE/; s/@SIZE@/$(du -sk --apparent-size "$ROOT" | cut -f1)/" "$DEBIAN/control" | put DEBIAN/control
  (cd "$ROOT" && find lib usr -type f -print0 | sort -z | xargs -0 md5sum) | put DEBIAN/md5sums
  install "$DEBIAN"/{postinst,prerm,postrm} "$ROOT/DEBIAN"
}

add_files
add_program dr-service
add_program dr-restore
add_control
# The service does not run as root, so the modes must not depend on the umask of the checkout.
chmod -R go+rX,go-w "$ROOT"
# gzip, because xz takes over a minute, and dpkg reads zstd only since Debian 12.
dpkg-deb --root-owner-group -Zgzip -z6 --build "$ROOT" "$2"
