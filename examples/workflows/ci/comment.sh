#!/usr/bin/env bash
# Usage: comment.sh REQUEST HEAD_COMMIT
# Posts plan.md for people: no job reads the comment. Then fails if the plan needs a word that the request does not add.
set -euo pipefail
source ci/forge.sh

request=${1:?REQUEST is missing} head=${2:?HEAD_COMMIT is missing}
missing=$(allowed_words "$request" | jq --slurpfile plan plan.json '$plan[0].allow - .')

# kubewright leaves 5,000 of the 65,536 characters of a comment. As one line of JSON, no word can end its code block.
notice=$(jq --raw-output 'select(length > 0)
  | "**This request must add these words of `--allow` to `allow.txt`:**\n\n```text\n\(tojson[:4000])\n```"
    + if (tojson | length) > 4000 then "\n\nThe list continues in the log of the job." else "" end' <<<"$missing")

jq --raw-input --slurp '{body: .}' <<END | post_comment "$request" >/dev/null
This is the plan for $head. It replaces earlier ones.

$notice

$(<plan.md)
END

if [[ -n $notice ]]; then
  echo 'Add these lines to allow.txt. If a line is there from an earlier request, give it a new # comment.' >&2
  jq --raw-output '.[]' <<<"$missing" >&2
  exit 1
fi
