#!/usr/bin/env bash
# Writes two files for apply.sh, from the request that was merged as this commit:
# plan.json from the job `plan` of its last commit, and allowed.json from its diff.
set -euo pipefail
source ci/forge.sh

reject() {
  rm -f plan.json
  echo "Nothing was changed, because $1. To get a new plan, open another request." >&2
  exit 1
}

# The API can list the request later than this job starts.
for ((waited = 0; ; waited += 5)); do
  request=$(merged_requests | jq --slurp 'max_by(.mergedAt)')
  [[ $request == null ]] || break
  ((waited < 60)) || reject 'this commit is from no merged request'
  sleep 5
done
number=$(jq .number <<<"$request")

# A repeated old job would otherwise undo later merges.
tip=$(branch_tip)
[[ $tip == "$commit" ]] || reject "$branch has a newer commit"

plan=$(last_plan "$number" "$(jq --raw-output .head <<<"$request")" |
  jq --argjson request "$request" 'select(.madeAt <= $request.mergedAt) | .id')
[[ -n $plan ]] || reject 'the last plan of the request failed, is for another commit, or was made after the merge'

download_plan "$plan" || reject 'the plan cannot be downloaded, and may have expired'
allowed_words "$number" >allowed.json
