#!/usr/bin/env bash
# Adds the container image and the Helm chart to artifacts/release/. eng/release.sh calls this script. It needs a container engine, or root.
#   dr-image-linux-x64.tar.gz   the image dr:VERSION, for `ctr images import` or `docker load`
#   dr-chart.tgz                deploy/helm, with that tag as its default

# shellcheck source=eng/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
cd "$DR_ROOT"
FOLDER="$DR_ROOT/artifacts/release"
IMAGE=dr-image-linux-x64.tar.gz
CHART=dr-chart.tgz
KUBERNETES_VERSION=1.34.3
export DOCKER_API_VERSION="${DOCKER_API_VERSION:-1.41}"
# BuildKit is a plugin that the distribution's client does not include.
export DOCKER_BUILDKIT=0

clean_up() {
  rm -rf "$WORK"
  [ -z "$STARTED" ] || eng/engine.sh stop
}

save_image() { docker save "dr:$1" | gzip -1 >"$WORK/$IMAGE"; }

build() {
  local version
  ! grep -q "$CHART" "$FOLDER/SHA256SUMS" || return 0
  version="$("$FOLDER/dr/dr-service" --version | cut -d+ -f1)"
  WORK="$(mktemp -d "$FOLDER/image.XXXXXX")" STARTED=""
  trap clean_up EXIT
  if [ "$(eng/engine.sh status)" = stopped ]; then
    eng/packages.sh image
    eng/engine.sh start 9>&-
    STARTED=1
  fi
  eng/images.sh "$(sed -n 's/^FROM //p' deploy/container/Dockerfile)"
  eng/kubernetes.sh "$KUBERNETES_VERSION"
  cp deploy/container/Dockerfile "$FOLDER/dr-linux-x64.tar.gz" "$DR_CACHE/kubernetes/$KUBERNETES_VERSION/bin/kube-apiserver" "$WORK"
  step "building the image" "read the errors above; the build must reach Debian's packages" \
    docker build --network=host --tag "dr:$version" "$WORK"
  step "saving the image" "check the free space in $FOLDER" save_image "$version"
  step "packing the chart" "fix the template that the error names" \
    eng/conda-tool.sh helm package deploy/helm --version "$version" --app-version "$version" --destination "$WORK"
  mv "$WORK/$IMAGE" "$FOLDER"
  mv "$WORK/dr-$version.tgz" "$FOLDER/$CHART"
  (cd "$FOLDER" && sha256sum "$IMAGE" "$CHART" >>SHA256SUMS && touch -r .revision SHA256SUMS)
}

locked single-file build
