# shellcheck shell=bash
# GitHub's part of forge.sh.

api_url=$GITHUB_API_URL/repos/$GITHUB_REPOSITORY
api_headers=('Accept: application/vnd.github+json' 'X-GitHub-Api-Version: 2022-11-28')
branch=$GITHUB_REF_NAME
commit=$GITHUB_SHA

post_comment() {
  api "issues/$1/comments" --header 'Content-Type: application/json' --data-binary @-
}

branch_tip() {
  api "branches/$(url_encoded "$branch")" | jq --raw-output .commit.sha
}

merged_requests() {
  api_items "commits/$commit/pulls" | jq --arg branch "$branch" '
    select(.merged_at != null and .base.ref == $branch) | {number, head: .head.sha, mergedAt: .merged_at}'
}

changed_files() {
  api_items "pulls/$1/files" | jq '{path: .filename, diff: .patch}'
}

# A fork brings its own plan.yml, so its runs do not count.
last_plan() {
  local run
  run=$(api_items actions/workflows/plan.yml/runs .workflow_runs --data "event=pull_request&head_sha=$2" |
    jq --slurp 'map(select(.head_repository.id == .repository.id)) | max_by(.run_started_at)
      | select(.conclusion == "success")') || return
  [[ -n $run ]] || return 0
  api_items "actions/runs/$(jq .id <<<"$run")/artifacts" .artifacts |
    jq --argjson run "$run" 'select(.name == "plan-\($run.run_attempt)") | {id, madeAt: .created_at}'
}

download_plan() {
  api "actions/artifacts/$1/zip" --output plan.zip && unzip -p plan.zip >plan.json
}
