name: test
on:
  push:
  pull_request:
  schedule: [{cron: '17 2 * * *'}]
  workflow_dispatch:
permissions: {contents: read}

jobs:
  quick:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    strategy:
      matrix: {debian: [12, 13]}
    # Tests create network and mount namespaces.
    container: {image: 'debian:${{ matrix.debian }}', options: --init --privileged --shm-size=4g}
    env: {CCACHE_DIR: /ccache, CCACHE_MAXSIZE: 1G}
    steps:
      - run: apt-get update && apt-get install -y git make ca-certificates
      - uses: actions/checkout@v4
      - uses: actions/cache@v4
        with:
          path: /ccache
          key: ccache-${{ matrix.debian }}-${{ github.sha }}
          restore-keys: ccache-${{ matrix.debian }}-
      - run: make test
      - run: ccache --show-stats --zero-stats

  nightly:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-latest
    timeout-minutes: 360
    strategy:
      fail-fast: false
      matrix: {phases: [full, secrets]}
    container: {image: 'debian:12', options: --init --privileged --shm-size=4g}
    steps:
      - run: apt-get update && apt-get install -y git make ca-certificates
      - uses: actions/checkout@v4
        with: {fetch-depth: 0}
      - run: git config --global --add safe.directory "$PWD"
      - uses: actions/setup-go@v5
        with: {go-version: stable, cache: false}
      - uses: mamba-org/setup-micromamba@v2
        with: {init-shell: none}
      - run: make test-full PHASES=${{ matrix.phases }}
      - uses: actions/upload-artifact@v4
        if: failure()
        with: {name: 'logs-${{ matrix.phases }}', path: build/test-logs}
