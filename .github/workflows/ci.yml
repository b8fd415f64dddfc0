name: CI

on:
  push:
    branches: [main]
    tags: ["v*"]
  pull_request:
  schedule:
    - cron: "17 1 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  plan:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      parts: ${{ steps.list.outputs.parts }}
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - name: List the default tier and the journey, and the shards for a release, a nightly run or a manual run
        id: list
        env:
          WITH_SHARDS: ${{ github.ref_type == 'tag' || github.event_name == 'schedule' || github.event_name == 'workflow_dispatch' }}
        run: |
          printf '%s\n' default journey >parts
          if [ "$WITH_SHARDS" = true ]; then ./test.sh --shards >>parts; fi
          echo "parts=$(jq -Rnc '[inputs]' parts)" >>"$GITHUB_OUTPUT"

  test:
    needs: plan
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(needs.plan.outputs.parts) }}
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
          apt-get install -y -q --no-install-recommends bzip2 ca-certificates curl git libicu72 procps tzdata zstd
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
      - uses: actions/cache@v4
        with:
          # The engine loads its images from the cached tarballs.
          path: |
            ${{ env.DR_CACHE }}/*
            !${{ env.DR_CACHE }}/docker*
          # All shards share one entry, because a repository may cache only 10 GB.
          key: dr-${{ (matrix.part == 'default' || matrix.part == 'journey') && matrix.part || 'slow' }}-${{ hashFiles('eng/*.sh', 'deploy/lab/**', 'tests/images/**') }}
      - if: matrix.part == 'default'
        run: ./test.sh
      - if: matrix.part == 'journey'
        run: ./test.sh --journey
      - if: matrix.part == 'journey' && failure()
        uses: actions/upload-artifact@v4
        with:
          name: journey-logs
          path: artifacts/test-results/journey/logs
      - if: matrix.part != 'default' && matrix.part != 'journey'
        env:
          SHARD: ${{ matrix.part }}
        run: ./test.sh --shard "$SHARD"

  packages:
    if: github.ref_type == 'tag'
    needs: test
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    # restic for arm64 is Debian's. The image is built by an engine inside this container.
    container:
      image: debian:12
      options: --privileged --init --volume /var/lib
    env:
      DR_CACHE: /var/lib/dr-cache
    steps:
      - name: Install what the actions and the .NET SDK need
        run: |
          apt-get update -q
          apt-get install -y -q --no-install-recommends bzip2 ca-certificates curl git libicu72 procps tzdata zstd
          git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v4
        with:
          # MinVer needs the history and the tags.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-dotnet@v4
        with:
          global-json-file: global.json
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: eng/release.sh --arm64
      - name: Check that the programs have the version of the tag
        run: test "v$(artifacts/release/dr/dr-service --version | cut -d+ -f1)" = "$GITHUB_REF_NAME"
      - uses: actions/upload-artifact@v4
        with:
          name: dr-${{ github.ref_name }}
          path: |
            artifacts/release/dr-*
            artifacts/release/SHA256SUMS
            artifacts/release-arm64/dr-*
            artifacts/release-arm64/SHA256SUMS
          if-no-files-found: error

  publish:
    needs: packages
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v4
        with:
          name: dr-${{ github.ref_name }}
      - name: Attach the packages, the image and the chart to the release
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: |
          cat release-arm64/SHA256SUMS >>release/SHA256SUMS
          gh release create "$GITHUB_REF_NAME" --verify-tag --notes "See CHANGELOG.md." release/* release-arm64/dr-*
