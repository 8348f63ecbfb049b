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
      - run: apt-get update && apt-get install -y git make ca-certificates curl bzip2
      - uses: actions/checkout@v4
      - uses: actions/cache@v4
        with:
          path: /ccache
          key: ccache-${{ matrix.debian }}-${{ github.sha }}
          restore-keys: ccache-${{ matrix.debian }}-
      - uses: actions/setup-go@v5
        with: {go-version: '1.27', cache: false}
      - uses: mamba-org/setup-micromamba@v2
        with: {init-shell: none}
      - run: .ci/install-tools toolchain && echo "$PWD/build/tools/bin" >>"$GITHUB_PATH"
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
      - run: apt-get update && apt-get install -y git make ca-certificates curl bzip2
      - uses: actions/checkout@v4
        with: {fetch-depth: 0}
      - run: git config --global --add safe.directory "$PWD"
      - uses: actions/setup-go@v5
        with: {go-version: '1.27', cache: false}
      - uses: mamba-org/setup-micromamba@v2
        with: {init-shell: none}
      - run: .ci/install-tools toolchain && echo "$PWD/build/tools/bin" >>"$GITHUB_PATH"
      - uses: actions/setup-java@v5
        with: {distribution: temurin, java-version: 25}
      - name: Install Maven 3.10
        run: |
          curl -fsS https://repo.maven.apache.org/maven2/org/apache/maven/apache-maven/3.10.3/apache-maven-3.10.3-bin.tar.gz |
            tar -xz -C /opt
          ln -s /opt/apache-maven-3.10.3/bin/mvn /usr/local/bin
      - name: Install GCC 16, for use with Debian's libraries
        run: |
          micromamba create -y -p /opt/gcc --override-channels -c conda-forge gxx_impl_linux-64=16
          printf '#!/bin/sh\nexec /opt/gcc/bin/x86_64-conda-linux-gnu-g++ --sysroot=/ "$@"\n' >/usr/local/bin/g++
          chmod +x /usr/local/bin/g++
          echo /opt/gcc/lib >/etc/ld.so.conf.d/00-gcc.conf && ldconfig
      - run: make test-full PHASES=${{ matrix.phases }}
      - uses: actions/upload-artifact@v4
        if: failure()
        with: {name: 'logs-${{ matrix.phases }}', path: build/test-logs}
