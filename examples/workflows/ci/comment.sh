#!/usr/bin/env bash
# Usage: comment.sh REQUEST HEAD_COMMIT ARTIFACT_ID
# Posts plan.md. The first line of the comment is hidden, and tells fetch-plan.sh which file the reviewers saw.
set -euo pipefail
source ci/forge.sh

request=${1:?REQUEST is missing} head=${2:?HEAD_COMMIT is missing} artifact=${3:?ARTIFACT_ID is missing}
digest=$(sha256sum plan.json | cut -d ' ' -f 1)

# kubewright leaves 5,000 of the 65,536 characters of a comment. As one line of JSON, no word can end its code block.
allowed=$(jq --raw-output '.allow | select(length > 0)
  | "The merge permits these words of `--allow`:\n\n```text\n\(tojson[:4000])\n```"
    + if (tojson | length) > 4000 then "\n\nThe list continues in `plan.json`." else "" end' plan.json)

jq --raw-input --slurp '{body: .}' <<END | post_comment "$request" >/dev/null
<!-- kubewright-plan $head $artifact $digest -->

A merge of $head applies this plan. It replaces earlier ones.

$allowed

$(<plan.md)
END
