# shellcheck shell=bash
# For scripts that use the API of GitHub or GitLab. A "request" is a pull request or a merge request.
#
# github.sh and gitlab.sh both define api_url, api_headers, branch and commit, and these functions:
#   post_comment NUMBER   posts the JSON on standard input
#   branch_tip            prints the newest commit of the branch
#   merged_requests       prints {number, head, mergedAt} of the requests that brought the commit into the branch
#   own_comments NUMBER   prints {id, body, writtenAt} of each comment that a job has written
#   download_plan ID      writes plan.json from an artifact

: "${FORGE_TOKEN:?must contain a token for the API}"

if [[ ${GITLAB_CI:-} == true ]]; then source ci/gitlab.sh; else source ci/github.sh; fi

# Other processes can read arguments, so the token goes through a pipe. curl drops it at a redirect to another host.
api() {
  curl --silent --show-error --fail --location --max-time 120 \
    --header @<(printf '%s\n' "Authorization: Bearer $FORGE_TOKEN" "${api_headers[@]}") "${@:2}" "$api_url/$1"
}

# Prints the items of all pages of a list.
api_items() {
  local page items
  for ((page = 1; ; page++)); do
    items=$(api "$1?per_page=100&page=$page" | jq --compact-output '.[]') || return
    [[ -n $items ]] || return 0
    printf '%s\n' "$items"
  done
}

url_encoded() {
  jq --null-input --raw-output --arg text "$1" '$text | @uri'
}
