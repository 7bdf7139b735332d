# shellcheck shell=bash
# For scripts that use the API of GitHub or GitLab. A "request" is a pull request or a merge request.
#
# github.sh and gitlab.sh both define api_url, api_headers, branch and commit, and these functions:
#   post_comment NUMBER     posts the JSON on standard input
#   branch_tip              prints the newest commit of the branch
#   merged_requests         prints {number, head, mergedAt} of the requests that brought the commit into the branch
#   changed_files NUMBER    prints {path, diff} of each file that the request changes
#   last_plan NUMBER HEAD   prints {id, madeAt} of the artifact of the last job `plan`, if it passed for that commit
#   download_plan ID        writes plan.json from an artifact

: "${FORGE_TOKEN:?must contain a token for the API}"

if [[ ${GITLAB_CI:-} == true ]]; then source ci/gitlab.sh; else source ci/github.sh; fi

# Other processes can read arguments, so the token goes through a pipe. curl drops it at a redirect to another host.
api() {
  curl --silent --show-error --fail --location --max-time 120 \
    --header @<(printf '%s\n' "Authorization: Bearer $FORGE_TOKEN" "${api_headers[@]}") "${@:2}" "$api_url/$1"
}

# Usage: api_items PATH [FIELD [CURL_ARGUMENT...]]
# Prints the items of all pages of a list. FIELD is where the answer has the list, such as .artifacts.
api_items() {
  local page items
  for ((page = 1; ; page++)); do
    items=$(api "$1?per_page=100&page=$page" --get "${@:3}" | jq --compact-output "${2:-.}[]") || return
    printf '%s\n' "$items"
    (($(wc -l <<<"$items") == 100)) || return 0
  done
}

# Prints the words of --allow that a request adds to allow.txt, as a JSON list. A line that only moves is not added.
allowed_words() {
  changed_files "$1" | jq --slurp '
    [.[] | select(.path == "allow.txt") | .diff // "" | split("\n")[]] as $lines
    | def marked($sign): [$lines[] | select(startswith($sign)) | [.[1:] | scan("\\S+")] | join(" ")];
    marked("+") - marked("-") | map(sub(" ?#.*"; "") | select(. != ""))'
}

url_encoded() {
  jq --null-input --raw-output --arg text "$1" '$text | @uri'
}
