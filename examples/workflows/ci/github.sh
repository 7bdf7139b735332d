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

# Everybody with write access can edit the comments of others, so edited ones do not count.
own_comments() {
  api_items "issues/$1/comments" | jq '
    select(.user.login == "github-actions[bot]" and .updated_at == .created_at) | {id, body, writtenAt: .created_at}'
}

download_plan() {
  api "actions/artifacts/$1/zip" --output plan.zip && unzip -p plan.zip >plan.json
}
