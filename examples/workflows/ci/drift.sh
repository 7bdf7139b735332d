#!/usr/bin/env bash
# Fails with 7 if the cluster differs from its file, and shows how. Arguments go to `kubewright plan`.
set -euo pipefail
source ci/cluster.sh

on_cluster plan --exit-code --details "$@"
