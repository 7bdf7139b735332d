#!/usr/bin/env bash
# Writes plan.json for apply.sh, and plan.md for the reviewers. Arguments go to `kubewright plan`.
set -euo pipefail
source ci/cluster.sh

# An error goes to standard output too, so the log needs a copy.
plan_into() {
  on_cluster plan "${@:2}" >"$1" || {
    local status=$?
    cat "$1" >&2
    exit "$status"
  }
}

# Each format takes its own look at the nodes. Equal plans before and after the text show that it describes them.
plan_into plan-before.json --output json "$@"
plan_into plan.md --output markdown "$@"
plan_into plan.json --output json "$@"
if ! jq --exit-status --slurp 'map({steps, allow}) | .[0] == .[1]' plan-before.json plan.json >/dev/null; then
  echo 'The cluster changed during the plan. Run this job again.' >&2
  exit 1
fi
