#!/usr/bin/env bash
# Generates the manifests of deploy/kubernetes/base from the Helm chart.
# Usage: eng/manifests.sh [FOLDER]    default: deploy/kubernetes/base

# shellcheck source=eng/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
FOLDER="${1:-$DR_ROOT/deploy/kubernetes/base}"
WORK="$(mktemp -d)"
trap 'rm -rf "$WORK"' EXIT

# kustomize generates the ConfigMap from dr.yaml, and sets the image.
step "rendering deploy/helm" "fix the template that the error names" \
  "$DR_ROOT/eng/conda-tool.sh" helm template dr "$DR_ROOT/deploy/helm" --namespace dr-system \
  --set existingConfigMap=dr,image.tag=latest --output-dir "$WORK"

for file in account network service storage; do
  {
    echo "# Generated from deploy/helm by eng/manifests.sh."
    # Helm creates its namespace outside the chart.
    [ "$file" != account ] || printf -- '---\napiVersion: v1\nkind: Namespace\nmetadata:\n  name: dr-system\n'
    sed '/^# Source: /d; /^$/d' "$WORK/dr/templates/$file.yaml"
  } >"$FOLDER/$file.yaml"
done
