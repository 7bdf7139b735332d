name: Test

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:

permissions:
  contents: read

jobs:
  no-lab:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    # The tests need the packages of Debian 12, and an init that collects the processes which they kill.
    container:
      image: node:26-bookworm
      options: --init
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-go@v6
        with:
          go-version: '1.27'
          cache: false
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: make test-no-lab
