#!/usr/bin/env bash
# Writes plan.json: the last plan that the request of this commit showed before its merge.
set -euo pipefail
source ci/forge.sh

reject() {
  rm -f plan.json
  echo "Nothing was changed, because $1. To get a new plan, open another request." >&2
  exit 1
}

# A repeated old job would otherwise undo later merges.
tip=$(branch_tip)
[[ $tip == "$commit" ]] || reject "$branch has a newer commit"

request=$(merged_requests | jq --slurp 'max_by(.mergedAt)')
[[ $request != null ]] || reject 'this commit is from no merged request'

marker=$(own_comments "$(jq .number <<<"$request")" | jq --slurp --raw-output --argjson request "$request" '
  map(select(.writtenAt <= $request.mergedAt and (.body | startswith("<!-- kubewright-plan \($request.head) "))))
  | max_by(.id) | .body // empty | split("\n")[0]')
[[ $marker =~ \ ([0-9]+)\ ([0-9a-f]{64})\ --\>$ ]] || reject 'the last commit of the request had no plan at the merge'
artifact=${BASH_REMATCH[1]} digest=${BASH_REMATCH[2]}

download_plan "$artifact" || reject 'the plan cannot be downloaded, and may have expired'
sha256sum --check --status <<<"$digest  plan.json" || reject 'the stored plan is not the one of the comment'
