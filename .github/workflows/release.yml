name: Release

on:
  push:
    tags: ['v*']

permissions:
  contents: read

jobs:
  test:
    uses: ./.github/workflows/test.yml

  build:
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 20
    strategy:
      matrix:
        # Node does not support single executables on Intel Macs.
        runner: [ubuntu-24.04, ubuntu-24.04-arm, macos-15]
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: '26'
          check-latest: true
      - name: Compare the tag with the version
        run: test "$GITHUB_REF_NAME" = "v$(node --print 'require("./package.json").version')"
      - run: make release
      - name: Refuse an executable that lacks the licence of Node
        run: test ! -e release/NOT-FOR-DISTRIBUTION
      - name: Take the files that all platforms share from one runner
        if: matrix.runner != 'ubuntu-24.04'
        run: rm release/*.tgz release/LICENSES.txt release/SHA256SUMS
      - uses: actions/upload-artifact@v6
        with:
          name: ${{ matrix.runner }}
          path: release
          if-no-files-found: error

  # Only this job may write, and it runs no code of the repository or its dependencies.
  draft:
    needs: [test, build]
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions:
      contents: write
      id-token: write
      attestations: write
    steps:
      - uses: actions/download-artifact@v7
        with:
          path: release
          merge-multiple: true
      - run: sha256sum LICENSES.txt kubewright-* > SHA256SUMS
        working-directory: release
      - uses: actions/attest-build-provenance@v3
        with:
          subject-path: release/*
      - run: gh release create "$GITHUB_REF_NAME" --draft --verify-tag --notes "See the [changelog]($NOTES)." release/*
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
          NOTES: ${{ github.server_url }}/${{ github.repository }}/blob/${{ github.ref_name }}/CHANGELOG.md
