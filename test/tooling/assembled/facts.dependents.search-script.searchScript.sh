export LC_ALL=C PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
umask 077; [ -d /run/kubewright ] || mkdir -p /run/kubewright; d=/run/kubewright/read.$$
for left in /run/kubewright/read.*; do
  case ${left##*.} in
    '*') ;;
    *) [ "$left" != "$d" ] && [ -d "/proc/${left##*.}/cwd" ] || rm -rf "$left" ;;
  esac
done
kw_forget() { rm -rf "$d" 2> /dev/null || { mv "$d" "$d.$$" && rm -rf "$d.$$"; }; }
trap 'trap "" HUP INT TERM PIPE; kw_forget' EXIT; trap 'trap "" HUP INT TERM PIPE; exit 1' HUP INT TERM PIPE; mkdir "$d" || exit 1
own=$(exec sed -n '/^ *server: *https:../ { s///p; q; }' /etc/kubernetes/controller-manager.conf /etc/kubernetes/admin.conf 2> /dev/null)
for part in certificate key; do sed -n "/^ *client-$part-data: */ { s///p; q; }" /etc/kubernetes/admin.conf 2> /dev/null | base64 -d; done > "$d/admin"
api() {
  [ -s "$d/admin" ] || { echo 'there is no /etc/kubernetes/admin.conf' >&2; return 1; }
  curl -sS -g -A kubewright --noproxy '*' --max-time $((8 * ${KW_FACTOR:-1})) --cacert /etc/kubernetes/pki/ca.crt --cert "$d/admin" --connect-to "kubernetes:443:$own" "$@"
}
own=10.0.0.11:6443
wanted='10.0.0.11 MTAuMC4wLjEx EwLjAuMC4xM xMC4wLjAuMT'
reader='function tokens(file,   piece, isKey, size, at, sign, goesOn) {
  RS = "\""; depth = 0
  while ((getline piece < file) > 0) {
    if (piece == ":") isKey = 0
    else if (piece != ":{},") {
      if (piece ~ /^: *[tf]/) onFlag(piece ~ /^: *t/)
      size = length(piece)
      for (at = 1; at <= size; at++) {
        sign = substr(piece, at, 1)
        if (sign == ":") isKey = 0
        else if (sign == ",") { isKey = !isArray[depth]; if (!isKey) key[depth]++ }
        else if (sign == "{" || sign == "[") { isKey = sign == "{"; isArray[++depth] = !isKey; key[depth] = 0; onOpen() }
        else if (sign == "}" || sign == "]") { key[depth--] = ""; onClose() }
      }
    }
    goesOn = 0
    while ((getline piece < file) > 0) {
      if (isKey && !goesOn) key[depth] = piece
      goesOn = index(piece, "\\") && match(piece, /\\+$/) && RLENGTH % 2
      onText(piece, isKey, goesOn)
      if (!goesOn) break
    }
  }
}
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
}'
search() {
  failure=$1 at=$d/$1; shift
  while [ "$#" -gt 0 ]; do
    urls=; more=; : > "$at.tokens"
    for page; do urls="$urls https://kubernetes$page"; echo "${page%%[?]*}"; done > "$at.lists"
    api -f --fail-early --retry 10 --retry-max-time $((15 * ${KW_FACTOR:-1})) --max-time $((30 * ${KW_FACTOR:-1})) $urls 2> "$at.error" |
      awk -v wanted="$wanted" -v listFile="$at.lists" -v tokenFile="$at.tokens" "$reader"
    while read -r token; do
      [ -z "$token" ] || more="$more ${1%&continue=*}&continue=$token"
      shift
    done < "$at.tokens"
    if [ "$#" -gt 0 ]; then
      printf '%s\t%s\t%s\n' "$failure" "${1%%[?]*}" "$(tail -n 1 "$at.error")"
      [ "$failure" != failed ] || exit
      shift
    fi
    set -- "$@" $more
  done
}
{ set -f
{ search unread '/apis/apiextensions.k8s.io/v1/customresourcedefinitions?limit=500&labelSelector=&fieldSelector=' > "$d/custom"
grep -v '^/' "$d/custom"
set --
for path in $(grep -Ev '^[^/]|/cilium.io/.*/cilium(nodes|endpoints|endpointslices|identities)$|projectcalico.org/.*/(blockaffinities|ipamblocks|ipamhandles|caliconodestatuses)$|/kubeovn.io/.*/ips$|/crd.antrea.io/.*/antrea(agent|controller)infos$|/(wgpolicyk8s.io|reports.kyverno.io|aquasecurity.github.io)/.*reports$' "$d/custom"); do
  case $path in
    *projectcalico.org/*/hostendpoints) set -- "$@" "$path"'?limit=500&labelSelector=projectcalico.org%2Fcreated-by!%3Dcalico-kube-controllers&fieldSelector=' ;;
    *) set -- "$@" "$path"'?limit=500&labelSelector=&fieldSelector=' ;;
  esac
done
search unread "$@"; } > "$d/found" 2> /dev/null & trap 'kill $! 2> /dev/null' EXIT
search failed '/api/v1/configmaps?limit=500&labelSelector=owner!%3Dhelm&fieldSelector=' '/api/v1/secrets?limit=500&labelSelector=&fieldSelector=type!%3Dhelm.sh%2Frelease.v1' '/apis/apps/v1/daemonsets?limit=500&labelSelector=&fieldSelector=' '/apis/apps/v1/deployments?limit=500&labelSelector=&fieldSelector=' '/apis/apps/v1/statefulsets?limit=500&labelSelector=&fieldSelector=' '/apis/apps/v1/replicasets?limit=500&labelSelector=!pod-template-hash&fieldSelector=' '/api/v1/replicationcontrollers?limit=500&labelSelector=&fieldSelector=' '/api/v1/podtemplates?limit=500&labelSelector=&fieldSelector=' '/apis/batch/v1/cronjobs?limit=500&labelSelector=&fieldSelector=' '/apis/batch/v1/jobs?limit=500&labelSelector=&fieldSelector=' '/api/v1/pods?limit=500&labelSelector=!pod-template-hash%2C!controller-revision-hash&fieldSelector=status.phase!%3DSucceeded%2Cstatus.phase!%3DFailed' '/api/v1/services?limit=500&labelSelector=&fieldSelector=' '/apis/discovery.k8s.io/v1/endpointslices?limit=500&labelSelector=endpointslice.kubernetes.io%2Fmanaged-by!%3Dendpointslice-controller.k8s.io%2Capp.kubernetes.io%2Fmanaged-by!%3Dprometheus-operator&fieldSelector=' '/apis/networking.k8s.io/v1/ingresses?limit=500&labelSelector=&fieldSelector=' '/apis/networking.k8s.io/v1/networkpolicies?limit=500&labelSelector=&fieldSelector=' '/api/v1/persistentvolumes?limit=500&labelSelector=&fieldSelector=' '/apis/storage.k8s.io/v1/storageclasses?limit=500&labelSelector=&fieldSelector=' '/api/v1/namespaces?limit=500&labelSelector=&fieldSelector=' '/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations?limit=500&labelSelector=&fieldSelector=' '/apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations?limit=500&labelSelector=&fieldSelector='
wait $! && cat "$d/found" || exit
trap - EXIT
echo end
} | awk -F '\t' '
$1 == "hit" && ++hits[$2, $5 ~ /^(kube-system|calico-system|calico-apiserver|tigera-operator|cilium|cilium-system|kube-flannel)?$/] > 1000 { more[$2]++; next }
{ print }
END { for (address in more) print "more\t" address "\t" more[address] }'
