name: CI

on:
  push:
    branches: [main]
    tags: ["v*"]
  pull_request:

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    # The tests need Debian 12 and root. They start their own container engine and systemd-nspawn machines.
    container:
      image: debian:12
      # A volume for the engine and the labs, because an overlay file system cannot be stacked on the container's own.
      options: --privileged --init --volume /var/lib
    env:
      DR_CACHE: /var/lib/dr-cache
    steps:
      - name: Install what the actions and the .NET SDK need
        run: |
          apt-get update -q
          apt-get install -y -q --no-install-recommends bzip2 ca-certificates curl git libicu72 procps tzdata
          git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-dotnet@v4
        with:
          global-json-file: global.json
      - uses: actions/setup-node@v4
        with:
          node-version: 20
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: ./test.sh

  packages:
    if: github.ref_type == 'tag'
    needs: test
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v4
        with:
          # MinVer needs the history and the tags.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-dotnet@v4
        with:
          global-json-file: global.json
      - run: eng/release.sh
      - name: Check that the programs have the version of the tag
        run: test "v$(artifacts/release/dr/dr-service --version | cut -d+ -f1)" = "$GITHUB_REF_NAME"
      - uses: actions/upload-artifact@v4
        with:
          name: dr-${{ github.ref_name }}
          path: |
            artifacts/release/dr-*
            artifacts/release/SHA256SUMS
          if-no-files-found: error
