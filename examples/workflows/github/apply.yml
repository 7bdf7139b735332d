name: Apply

on:
  push:
    branches: [main]

permissions:
  actions: read
  contents: read
  packages: read
  pull-requests: read

concurrency:
  group: cluster
  cancel-in-progress: false

jobs:
  apply:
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
      - run: ci/fetch-plan.sh
        env:
          FORGE_TOKEN: ${{ github.token }}
      - run: ci/apply.sh
        env:
          CLUSTER_SSH_KEY: ${{ secrets.CLUSTER_SSH_KEY }}
      - uses: actions/upload-artifact@v6
        if: always()
        with:
          name: lock-${{ github.run_attempt }}
          path: cluster.lock
