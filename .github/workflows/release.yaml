# Drafts a release from a tag such as v1.0.0 (docs/development/releasing.md).
name: release
on:
  push: {tags: ['v[0-9]*']}
permissions: {contents: read}

jobs:
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    strategy:
      # Two machines build in different directories, and must produce the same files.
      matrix: {copy: [first, second]}
    env: {COPY: '${{ matrix.copy }}'}
    steps:
      - uses: actions/checkout@v4
        with: {persist-credentials: false}
      - name: Check that the tag is the version
        run: grep -F "VERSION ${GITHUB_REF_NAME#v})" CMakeLists.txt
      - uses: mamba-org/setup-micromamba@v2
        with: {init-shell: none}
      - name: Build the packages
        run: |
          docker run --rm -v "$PWD:/$COPY" -w "/$COPY" -e "SOURCE_DATE_EPOCH=$(git log -1 --format=%ct)" \
            -v "$(command -v micromamba):/usr/local/bin/micromamba:ro" debian:12 \
            sh -c 'apt-get update && apt-get install -y make ca-certificates &&
                   .ci/install-tools toolchain && PATH=$PWD/build/tools/bin:$PATH make dist'
      - name: Build the images
        run: |
          sudo apt-get update && sudo apt-get install -y buildah qemu-user-static
          for arch in amd64 arm64; do sudo cmd/packages/images.sh out/dist "$arch" konsul konsul-operator; done
      - uses: actions/upload-artifact@v4
        with: {name: '${{ matrix.copy }}', path: out/dist}

  publish:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions: {contents: write, id-token: write}
    env: {GH_TOKEN: '${{ github.token }}', GH_REPO: '${{ github.repository }}'}
    steps:
      - uses: actions/download-artifact@v4
      - uses: sigstore/cosign-installer@v3
      - name: Compare, sign and upload
        working-directory: first
        run: |
          diff SHA256SUMS ../second/SHA256SUMS
          sha256sum --check SHA256SUMS
          cosign sign-blob --yes --new-bundle-format --bundle SHA256SUMS.sigstore.json SHA256SUMS
          gh release create "$GITHUB_REF_NAME" --draft --verify-tag --generate-notes ./*
