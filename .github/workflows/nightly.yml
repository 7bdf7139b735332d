name: Nightly

on:
  schedule:
    - cron: '23 1 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  defaults:
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: '26'
      - uses: actions/setup-go@v6
        with:
          go-version: '1.27'
          cache: false
      - run: make defaults

  publishers:
    runs-on: ubuntu-24.04
    strategy:
      fail-fast: false
      matrix:
        # Rocky Linux and AlmaLinux enforce SELinux.
        os: [ubuntu-22.04, ubuntu-24.04, ubuntu-26.04, rocky-9, rocky-10, almalinux-9, almalinux-10]
        plugin: [flannel, calico, cilium]
        suite: ['']
        include:
          - { os: ubuntu-24.04, plugin: flannel, suite: all }
    env:
      OS: ${{ matrix.os }}
      PLUGIN: ${{ matrix.plugin }}
      SUITE: ${{ matrix.suite }}
      NAME: ${{ matrix.os }}-${{ matrix.plugin }}${{ matrix.suite && '-' }}${{ matrix.suite }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: '26'
      - uses: actions/setup-go@v6
        if: matrix.suite
        with:
          go-version: '1.27'
          cache: false
      - name: Make room for the disks of the machines
        run: sudo rm -rf /usr/local/lib/android /usr/share/dotnet
      - run: sudo env "PATH=$PATH" make test-publishers "OS=$OS" "PLUGIN=$PLUGIN" "SUITE=$SUITE"
        timeout-minutes: 340
      - uses: actions/upload-artifact@v6
        with:
          name: record-${{ env.NAME }}
          path: bench/results/publishers/${{ env.NAME }}.json
          if-no-files-found: error
      - if: failure()
        run: sudo chown -R "$USER" .test-results
      - if: failure()
        uses: actions/upload-artifact@v6
        with:
          name: failure-${{ env.NAME }}
          path: .test-results
          include-hidden-files: true

  lives:
    runs-on: ubuntu-24.04
    strategy:
      fail-fast: false
      matrix:
        life: [nodes, keys, adoption, machines]
    env:
      LIFE: ${{ matrix.life }}
      # A new seed each night. A repeated job keeps it.
      SEED: ${{ github.run_id }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: '26'
      - uses: actions/setup-go@v6
        with:
          go-version: '1.27'
          cache: false
      - name: Make room for the disks of the machines
        run: sudo rm -rf /usr/local/lib/android /usr/share/dotnet
      - run: sudo env "PATH=$PATH" "KUBEWRIGHT_TEST_SEED=$SEED" make soak "TOPIC=lives/$LIFE"
        timeout-minutes: 240
      - if: always()
        run: sudo chown -R "$USER" .test-results bench/results
      - if: always()
        uses: actions/upload-artifact@v6
        with:
          name: life-${{ matrix.life }}
          path: |
            .test-results/lives
            bench/results/soak.json
            bench/results/life-${{ matrix.life }}.json
          include-hidden-files: true
