# Judges a rollout by its pods. Prints `done` or `open`, a number that grows with its progress, and how far it is.
# Then prints `delete NODE POD` for each old pod that is due, and that its controller would not replace.
# `taken NODE` is a node whose pod an earlier look has deleted, and whose new pod is not ready yet.

function read_pod() {
  # `POD_FIELDS` in rollout-shell.ts. The pod of a DaemonSet has its node in its affinity before it is bound.
  pod = $1; uid = $2; owner = $3; revision = $4; node = $6 != "" ? $6 : $7
  is_ending = $8 != ""; has_started = $12 != ""; is_marked = digest != "" && $13 == digest
  is_ready = !is_ending && $10 == "True" && (calm_since == "" || $11 <= calm_since)
  # A StatefulSet does not replace the pods below its partition.
  ordinal = pod; sub(/.*-/, "", ordinal); is_kept = kind == "StatefulSet" && ordinal + 0 < partition + 0
  return owner == (kind == "Deployment" ? "ReplicaSet/" name "-" $5 : kind "/" name) && $9 !~ /^(Succeeded|Failed)$/
}
function first_of(list, word) { return list == "" || word < list ? word : list }

BEGIN { digest = ENVIRON["KW_DIGEST"] }
part == "unready" { unready[$1] = 1 }
part == "excused" { excused[$1] = 1 }
part == "down" { down[$1] = 1 }
part == "first-down" { was_down[$1] = 1 }
part == "taken" { taken[$1] = 1 }
part == "revisions" && $1 == name && $2 + 0 > newest + 0 { newest = $2; hash = $3 }
part == "before" && read_pod() {
  existed[uid] = 1; pods_before++
  if (is_ready && !is_kept && !(node in down)) ready_before++
  if (!is_ready && !is_marked && $10 != "True") { was_unready[uid] = 1; ill[node] = 1 }
}
part == "pods" && read_pod() {
  is_new = digest != "" ? is_marked || !(uid in existed) : strategy == "OnDelete" || revision == hash
  if (is_ending || (is_new && !is_ready)) changing++; else settled++
  # The successor of a Deployment's pod does not wait for its end, which may take hours.
  if (is_kept || (is_ending && kind == "Deployment")) next
  if (node in down) {
    if (!is_ready) lost[node] = 1
    if (node in excused) { away++; next }
    # A node that has gone down since, or that has run a new pod, may be down because of the change.
    if (!(node in ill) && (!(node in was_down) || (is_new && has_started && !is_ending))) suspect[node] = 1
    next
  }
  used[node] = 1; place = pod (node == "" ? "" : " on " node)
  if ((node in unready) && !is_ready) unnamed = first_of(unnamed, node)
  if (is_ready) served[node] = 1
  if (is_new) {
    fresh++
    if (is_ready) { ready++; renewed[node] = 1 }
    else if (kind == "StatefulSet" || !(node in ill)) late = first_of(late, place)
    next
  }
  old++; left = first_of(left, place)
  if (is_ready) { candidates++; candidate[candidates] = node " " pod }
  else if (!is_ending && (uid in was_unready)) {
    if (kind == "Deployment") due = due "delete - " pod "\n"; else stuck = pod
  }
}

END {
  # A pod that is not ready may still be part of a quorum. So only one goes, and only while no other is being replaced.
  is_steady = !changing && (settled >= pods_before || settled >= wanted + 0)
  if (kind == "StatefulSet" && stuck != "" && is_steady) due = "delete - " stuck "\n"
  if (kind == "DaemonSet") {
    missing = wanted > present ? wanted - present : 0
    for (node in taken)
      if (!(node in down) && !(node in renewed)) { used[node] = 1; delete served[node]; due = due "taken " node "\n" }
    for (node in used) if (!(node in served)) { if ((node in ill) && !(node in taken)) passed++; else busy++ }
    for (node in lost) if (node in suspect) { busy_down++; culprit = first_of(culprit, node) } else passed++
    for (node in lost) if ((node in suspect) && !(node in was_down)) fallen = first_of(fallen, node)
    limit = most ~ /%$/ ? int((most * wanted + 99) / 100) : most + 0
    # With fewer, the controller goes on by itself. With a limit of 0, it adds pods before it deletes any.
    room = passed >= limit && (hash != "" || digest != "") ? limit - busy - busy_down - missing : 0
    for (each = 1; each <= room && each <= candidates; each++) due = due "delete " candidate[each] "\n"
  }
  needed = ready_before + 0 < wanted + 0 ? ready_before + 0 : wanted + 0
  is_serving = digest != "" ? ready + 0 >= needed : busy == 0 && (ready > 0 || wanted + 0 <= away + 0)
  is_done = old + missing == 0 && is_serving && fallen == ""
  words = "of " (fresh + old) " pods, " (fresh + 0) " are new and " (ready + 0) " of these ready"
  if (old == 0) culprit = fallen
  if (culprit != "") words = words ". " culprit " is down, maybe because of the change"
  else if (unnamed != "") words = words ". " unnamed " is down. If it is a worker, --allow unreachable=" unnamed " leaves it out"
  else if (late != "") words = words ". " late " is not ready"
  else if (left != "") words = words ". " left " is old"
  printf "%s %d %s\n%s", is_done ? "done" : "open", fresh + ready + (digest != "" ? 1000000 - old : candidates), words, due
}
