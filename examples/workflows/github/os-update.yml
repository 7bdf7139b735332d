name: OS update

on:
  schedule:
    - cron: '17 4 3 * *'
  workflow_dispatch:

permissions:
  contents: read
  packages: read

concurrency:
  group: cluster
  cancel-in-progress: false

jobs:
  os-update:
    runs-on: [self-hosted, linux]
    environment: cluster
    timeout-minutes: 360
    container:
      image: ${{ vars.KUBEWRIGHT_IMAGE }}
      options: --init
      volumes: ['kubewright-cluster:/cache']
      env:
        KUBEWRIGHT_CACHE: /cache
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - run: ci/os-update.sh
        env:
          CLUSTER_SSH_KEY: ${{ secrets.CLUSTER_SSH_KEY }}
