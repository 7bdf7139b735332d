#!/usr/bin/env bash
# Carries out plan.json, with the words of --allow that its request added. Arguments go to `kubewright apply`.
set -euo pipefail
source ci/cluster.sh

allowed=$(jq --raw-output 'join(",")' allowed.json)
on_cluster apply --yes --plan plan.json ${allowed:+"--allow=$allowed"} "$@"
