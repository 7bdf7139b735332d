import { constant, text, type ClusterScoped } from '../../../model/scope.ts';

/**
 * The policy controller learns a pod's address from its status, which the kubelet writes after the containers have
 * started. Until then, a CNI plugin drops the pod's packets in this chain of the table mangle, and senders repeat them.
 * It holds the pods that a policy selects. If the API does not answer, it holds every new pod.
 */
export const HELD_CHAIN = constant('FLANNEL-HELD');

/** A configuration of curl with flannel's token. It exists only while the cluster enforces NetworkPolicies. */
export const API_ACCESS = constant('/run/flannel/api-access');

export const HOLD_PLUGIN = constant('kubewright-hold');

/**
 * Defines shell functions that take `iptables` or `ip6tables`. `release` deletes the holds of pods for which the
 * controller has rules. It also compares the pod's name, because the rules of an address may be those of an earlier pod.
 * A hold has the comment NAME_SANDBOX. Each is deleted by itself, because the plugin and the controller may race.
 */
export const RELEASE_SHELL = text`holds() { xtables-nft-multi "$1" -t mangle -S ${HELD_CHAIN} 2> /dev/null | sed -n 's/"//g; / -j DROP$/s/^-A/-D/p'; }
delete() { while read -r rule; do xtables-nft-multi "$1" -t mangle $rule || :; done; }
release() {
  held=$(holds "$1")
  [ -n "$held" ] || return 0
  { xtables-nft-multi "$1" -S KUBE-ROUTER-INPUT 2> /dev/null; printf '%s\\n' "$held"; } | awk '
    $1 == "-A" && $3 == "-s" && $NF ~ /^KUBE-POD-FW-/ { known[$4] = $0 }
    $1 == "-D" { name = $8; sub(/_.*/, "", name); if (index(known[$4], name)) print }' | delete "$1"
}`;

/**
 * Defines `is_selected TYPE`: whether a policy of that type selects the pod. If the API does not answer, it says yes.
 * The API prints selectors as text in its tables, and evaluates them in lists. An empty selector is `<none>`, escaped.
 */
const selectionShell = (api: ClusterScoped<string>) => text`ask() {
  curl -q --config ${API_ACCESS} --silent --fail --fail-early --globoff --noproxy '*' --max-time 5 \\
    --user-agent ${HOLD_PLUGIN} --header 'Accept: application/json;as=Table;v=v1;g=meta.k8s.io' "$@"
}
is_selected() {
  [ -n "$policies" ] || return 0
  selectors=$(printf '%s\\n' "$policies" | grep -oE '"cells":\\["[^"]*","[^"]*"|"policyTypes":\\[[^]]*' |
    awk -F'"' -v type="$1" '$2 == "cells" { s = $6; gsub(/ /, "%20", s) } $2 != "cells" && index($0, type) && !seen[s]++ { print s }')
  case $selectors in '') return 1 ;; *\\\\* | *'<'*) return 0 ;; esac
  set --
  for selector in $selectors; do
    set -- "$@" "${api}/api/v1/namespaces/$namespace/pods?fieldSelector=metadata.name=$name&labelSelector=$selector"
  done
  pods=$(ask "$@") || return 0
  case $pods in *'"cells":'*) return 0 ;; *) return 1 ;; esac
}
policies=$(ask "${api}/apis/networking.k8s.io/v1/namespaces/$namespace/networkpolicies?includeObject=Object") || policies=`;

/** The last plugin of the CNI configuration. libcni sends compact JSON with sorted keys. */
export const holdPlugin = (api: ClusterScoped<string>): ClusterScoped<string> => text`#!/bin/sh
set -f
PATH=$PATH:/usr/sbin:/sbin
${RELEASE_SHELL}
config=$(cat)
case $CNI_COMMAND in
  ADD) ;;
  DEL) for tool in iptables ip6tables; do holds $tool | grep -F "_$CNI_CONTAINERID " | delete $tool; done; exit 0 ;;
  *) echo '{"cniVersion":"0.3.1","supportedVersions":["0.3.1"]}'; exit 0 ;;
esac
result=\${config#*'"prevResult":'}; result=\${result%',"type":'*}
argument() { value=";$CNI_ARGS;"; value=\${value#*";$1="}; printf '%s' "\${value%%;*}"; }
namespace=$(argument K8S_POD_NAMESPACE) name=$(argument K8S_POD_NAME)
if [ -z "$name" ] || [ ! -e ${API_ACCESS} ]; then printf '%s\\n' "$result"; exit 0; fi
${selectionShell(api)}
sides=
if is_selected Egress; then sides=-s; fi
if is_selected Ingress; then sides="$sides -d"; fi
[ -z "$sides" ] || for address in $(printf '%s\\n' "$result" | grep -o '"address":"[^/]*' | cut -d'"' -f4); do
  case $address in *:*) tool=ip6tables ;; *) tool=iptables ;; esac
  for side in $sides; do
    xtables-nft-multi $tool -t mangle -A ${HELD_CHAIN} "$side" "$address" \\
      -m comment --comment "$(printf %.50s "$name")_$CNI_CONTAINERID" -j DROP && continue
    echo '{"cniVersion":"0.3.1","code":11,"msg":"cannot hold the pod until its NetworkPolicies apply. Read the log of the flannel pod on this node"}'
    exit 1
  done
  release $tool
done
printf '%s\\n' "$result"
`;
