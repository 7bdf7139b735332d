#!/usr/bin/env bash
# Updates the packages of all nodes, and reboots those that need it. Arguments go to `kubewright os update`.
set -euo pipefail
source ci/cluster.sh

on_cluster os update --yes "$@"
