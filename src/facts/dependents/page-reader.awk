# Reads pages of lists as a stream of JSON. It needs `json-tokens.awk`.
# It prints names and never a value. For CustomResourceDefinitions, it prints the paths of their lists.
# Variables: `wanted` from `wantedWords`, and two files with a line for each page. `listFile` has the path of its list.
# `tokenFile` gets the token for the next page, once the page is complete.

# Whether a text has an address as a whole: 10.0.0.1 is not in 10.0.0.12, nor in 110.0.0.1.
function has(text, a) {
  if (index(address[a], ":")) text = tolower(text)
  if (!index(text, address[a])) return 0
  gsub(/\\(u....|[nrt])/, " ", text)
  return ("  " text "  ") ~ whole[a]
}
function decoded(text,   i, bits, held, code, out) {
  for (i = 1; i <= length(text) && (code = index(BASE64, substr(text, i, 1))); i++) {
    held = held * 64 + code - 1; bits += 6
    if (bits < 8) continue
    bits -= 8; code = int(held / 2 ^ bits); held %= 2 ^ bits
    out = out (code > 32 && code < 127 ? sprintf("%c", code) : " ")
  }
  return out
}
# Decodes only the surroundings of a trace, because awk takes seconds for a megabyte.
function hasEncoded(text, a,   t, n, i, at, from, between) {
  for (t = 1; t <= 3; t++) {
    if (!index(text, trace[a, t])) continue
    n = split(text, between, trace[a, t]); at = 0
    for (i = 1; i < n; i++) {
      at += length(between[i]); from = at < 4 ? 0 : at - at % 4 - 4
      if (has(decoded(substr(text, from + 1, length(trace[a, t]) + 16)), a)) return 1
      at += length(trace[a, t])
    }
  }
  return 0
}

# `key[3]` is the top field of an object, because the list and its array come first.
function field(   i, out) {
  for (i = 3; i <= depth; i++)
    if (isArray[i]) out = out "[" (named[i + 1] != "" && i < depth ? named[i + 1] : key[i]) "]"
    else out = out (i > 3 ? "." : "") key[i]
  return substr(out, 1, 300)
}
function search(text, isValue,   a, place, isEncoded) {
  if (key[3] == "status" || kind == "CustomResourceDefinition") return
  if (key[3] == "metadata" && (key[4] !~ /^(annotations|labels)$/ || key[5] ~ COPIES)) return
  isEncoded = isValue && (kind == "Secret" && key[3] == "data" || kind == "ConfigMap" && key[3] == "binaryData")
  for (a = 1; a <= addresses; a++) {
    if (hits[a] >= 5 || !(isEncoded ? hasEncoded(text, a) : has(text, a))) continue
    place = field()
    if (place == last[a] || tolower(place) ~ /no_?proxy/) continue
    fields[a] = fields[a] "\t" place; last[a] = place; hits[a]++
  }
}
function note(text) {
  if (depth == 1 && key[1] == "kind") { kind = text; sub(/List$/, "", kind) }
  else if (depth == 2 && key[2] == "continue") token = text
  else if (depth == 3 && key[3] == "kind") kind = text
  else if (depth == 4 && key[3] ~ /^(metadata|spec|status)$/) own[key[3] "." key[4]] = text
  else if (depth == 5 && key[5] == "kubewright.dev/kept-from") own["is.Copy"] = 1
  else if (depth == 6 && key[4] == "ownerReferences") own["owner." key[6]] = text
  else if (depth == 6 && key[4] == "conditions" && key[6] == "type") own["is." text] = 1
  else if (depth == 6 && key[4] == "versions" && key[6] == "name") version = text
  else if (depth > 4 && key[depth] == "name" && key[depth - 2] ~ NAMED) named[depth] = text
}

function report(   a, name, owner, what, isStatic) {
  name = own["metadata.name"]; owner = own["owner.kind"]; what = kind
  if (kind == "CustomResourceDefinition") {
    sub(/[.].*/, "", name)
    if (own["served"] != "") print "/apis/" own["spec.group"] "/" own["served"] "/" name
    return
  }
  isStatic = kind == "Pod" && owner == "Node"
  if (isStatic) print "static\t" own["metadata.namespace"] "\t" name "\t" own["spec.nodeName"]
  else if (owner ~ /^(Node|Pod)$/ || owner != "" && kind ~ /^(Pod|ReplicaSet|Job)$/) return
  if (own["is.Copy"] || kind == "Job" && (own["is.Complete"] || own["is.Failed"])) return
  if (kind == "EndpointSlice" && owner == "Endpoints") { what = owner; name = own["owner.name"] }
  for (a = 1; a <= addresses; a++)
    if (hits[a] && !(isStatic && own["status.hostIP"] == address[a]))
      print "hit\t" address[a] "\t" list "\t" what "\t" own["metadata.namespace"] "\t" name fields[a]
}
function endPage() {
  print token > tokenFile
  token = kind = ""; list = lists[++page]
}
function onOpen() { named[depth] = "" }
function onClose() {
  if (depth == 2) { report(); split("", own); split("", hits); split("", fields); split("", last) }
  if (depth == 0) endPage()
}
# The stored version needs no webhook that converts it.
function onFlag(isTrue) {
  if (depth != 6 || key[4] != "versions") return
  if (key[6] == "served") isServed = isTrue
  if (key[6] == "storage" && isServed && (isTrue || own["served"] == "")) own["served"] = version
}
function onText(text, isKey, goesOn) {
  if (!isKey) note(text)
  if (depth > 2 && length(text) > 4) search(text, !isKey)
}

BEGIN {
  while ((getline list < listFile) > 0) lists[++pages] = list
  list = lists[page = 1]
  BASE64 = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/"
  COPIES = "last-applied|^kapp[.]k14s[.]io/original|^kubewright[.]dev/|^cni[.]projectcalico[.]org/"
  NAMED = "^(env|containers|initContainers|volumes|webhooks)$"
  addresses = split(wanted, words, " ") / 4
  for (a = 1; a <= addresses; a++) {
    address[a] = pattern = words[4 * a - 3]
    for (t = 1; t <= 3; t++) trace[a, t] = words[4 * a - 3 + t]
    if (gsub(/[.]/, "[.]", pattern)) whole[a] = "([^0-9.]|[^0-9][.])" pattern "([^0-9.]|[.][^0-9])"
    else whole[a] = "[^0-9a-f:]" pattern "[^0-9a-f:]"
  }
  tokens("/dev/stdin")
}
