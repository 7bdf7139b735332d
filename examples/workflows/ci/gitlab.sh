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
    select(.state == "merged" and .target_branch == $branch) | {number: .iid, head: .sha, mergedAt: .merged_at}'
}

own_comments() {
  local user
  user=$(api user | jq .id) || return
  api_items "$project/merge_requests/$1/notes" | jq --argjson user "$user" '
    select(.author.id == $user) | {id, body, writtenAt: .created_at}'
}

download_plan() {
  api "$project/jobs/$1/artifacts/plan.json" --output plan.json
}
