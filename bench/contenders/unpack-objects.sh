#!/usr/bin/env bash
# Gets the file of one object out of the newest point with stock tools. Checks no signature, and applies no patch.
set -euo pipefail
archives=("$STORE"/bench/points/*/objects/objects.tar.zst.age)
age -d -i "$IDENTITY" "${archives[-1]}" | zstd -d | tar -xO --wildcards '*/Namespace/default.yaml'
