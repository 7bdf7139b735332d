# shellcheck shell=bash
# GitLab's part of forge.sh.

api_url=$CI_API_V4_URL
api_headers=()
branch=$CI_COMMIT_REF_NAME
commit=$CI_COMMIT_SHA
project=projects/$CI_PROJECT_ID

post_comment() {
  api "$project/merge_requests/$1/notes" --header 'Content-Type: application/json' --data-binary @-
}

branch_tip() {
  api "$project/repository/branches/$(url_encoded "$branch")" | jq --raw-output .commit.id
}

merged_requests() {
  api_items "$project/repository/commits/$commit/merge_requests" | jq --arg branch "$branch" '
    select(.merged_at != null and .target_branch == $branch) | {number: .iid, head: .sha, mergedAt: .merged_at}'
}

changed_files() {
  api_items "$project/merge_requests/$1/diffs" | jq '{path: .new_path, diff}'
}

# A pipeline for merged results runs on a temporary merge, whose second parent is the head of the request.
last_plan() {
  local pipeline
  pipeline=$(api_items "$project/merge_requests/$1/pipelines" |
    jq --slurp 'map(select(.source == "merge_request_event").id) | max // empty') || return
  [[ -n $pipeline ]] || return 0
  api_items "$project/pipelines/$pipeline/jobs" | jq --arg head "$2" '
    select(.name == "plan" and .status == "success")
    | select((if .ref | endswith("/merge") then .commit.parent_ids[1] else .commit.id end) == $head)
    | {id, madeAt: .finished_at}'
}

download_plan() {
  api "$project/jobs/$1/artifacts/plan.json" --output plan.json
}
