# ci/github.sh finds this workflow by its file name, plan.yml.
name: Plan

# Never use pull_request_target here. It would give the key to pull requests from forks.
on:
  pull_request:
    branches: [main]

permissions:
  contents: read
  packages: read
  pull-requests: write

# A plan changes nothing. In the group "cluster", it would cancel an apply that waits.
concurrency:
  group: plan-${{ github.event.pull_request.number }}
  cancel-in-progress: true

jobs:
  # GitHub counts a skipped job as passed, so a fork needs a job that fails.
  no-fork:
    if: github.event.pull_request.head.repo.full_name != github.repository
    runs-on: ubuntu-latest
    permissions: {}
    steps:
      - run: echo 'A fork gets no plan. Read the change, and push it to a branch of this repository.' >&2; exit 1

  plan:
    if: github.event.pull_request.head.repo.full_name == github.repository
    runs-on: [self-hosted, linux]
    environment: cluster-plan
    timeout-minutes: 60
    container:
      image: ${{ vars.KUBEWRIGHT_IMAGE }}
      options: --init
      volumes: ['kubewright-cluster-plan:/cache']
      env:
        KUBEWRIGHT_CACHE: /cache
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - run: ci/plan.sh
        env:
          CLUSTER_SSH_KEY: ${{ secrets.CLUSTER_SSH_KEY }}
      - uses: actions/upload-artifact@v6
        with:
          name: plan-${{ github.run_attempt }}
          path: plan.json
          retention-days: 30
      - run: ci/comment.sh "$REQUEST" "$HEAD"
        env:
          FORGE_TOKEN: ${{ github.token }}
          REQUEST: ${{ github.event.pull_request.number }}
          HEAD: ${{ github.event.pull_request.head.sha }}
