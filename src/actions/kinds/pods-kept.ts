import { quote } from '../../shell/quote.ts';
import { KUBELET_DATA_SHELL } from '../../shell/remote-paths.ts';
import { OWN_WARNING } from '../../util/own-words.ts';
import type { MeansKind } from '../kind.ts';
import { askAsKubelet } from '../kubelet-kubectl.ts';
import { shellFile } from '../../shell/shell-file.ts';

/** Notes the running pods of a node, for `PodsKeptAction` in the same step. */
export interface PodsNotedAction {
  readonly kind: 'pods-noted';
  readonly node: string;
}

/**
 * The kubelet has admitted the noted pods again after its restart.
 * It ends those that no longer fit, and no disruption budget holds it back.
 */
export interface PodsKeptAction {
  readonly kind: 'pods-kept';
  readonly node: string;
  /** `namespace/name` of pods whose loss the user has allowed. */
  readonly expected?: readonly string[];
}

const SHOWN = 20;

const PODS =
  'go-template={{range .items}}{{if not .metadata.deletionTimestamp}}{{.metadata.uid}} ' +
  '{{.metadata.namespace}}/{{.metadata.name}} {{.status.phase}} {{or .status.reason "-"}}{{"\\n"}}{{end}}{{end}}';

const list = (node: string): string =>
  askAsKubelet(10, 'get', 'pods', '-A', `--field-selector=spec.nodeName=${node}`, '-o', PODS);

export const podsNotedKind: MeansKind<PodsNotedAction> = {
  words: ({ node }) => `note the running pods of ${node}`,
  effects: 'none',
  details: () => ({}),
  // The restart may be what repairs the node, so it goes on without an answer.
  script: ({ node }) => ({
    shell: `${list(node)} > "$KW_IN/pods-listed" 2> "$KW_IN/pods-error" || {
  : > "$KW_IN/pods-listed"
  printf '%s %s\\n' ${quote(`${OWN_WARNING}the pods of ${node} could not be listed, so kubewright will not know whether its kubelet keeps them:`)} \
"$(tail -n 1 "$KW_IN/pods-error" | cut -c 1-300)"
}
awk '$3 == "Running"' "$KW_IN/pods-listed" > "$KW_IN/pods-before"`,
  }),
};

/**
 * The controllers of StatefulSets and DaemonSets delete a Failed pod at once. Then only the kubelet's log tells its
 * loss from a deletion by its owner (`canAdmitPod`, and `evictPodsToFreeRequests` for the victims of a critical pod).
 * Adds such pods to `pods-now`.
 */
const ADD_DELETED = `has_log=yes
journalctl -u kubelet.service --no-pager -o cat --since "@$(stat -c %Y "$KW_IN/pods-before")" > "$KW_IN/kubelet-log" \
2> /dev/null && [ -s "$KW_IN/kubelet-log" ] || has_log=
grep -E 'Pod admission denied|Pod evicted successfully' "$KW_IN/kubelet-log" > "$KW_IN/pods-log" || :
while read -r uid pod _; do
  ! grep -q "^$uid " "$KW_IN/pods-now" || continue
  reason=$(sed -n "/\\"$uid\\"/ s/.*[ \\"]reason\\"*[=:]\\"\\([^\\" ]*\\)\\".*/\\1/p" "$KW_IN/pods-log" | head -n 1)
  ! grep -qF "successfully\\" pod=\\"$pod\\"" "$KW_IN/pods-log" || reason=Preempting
  [ -z "$reason" ] || echo "$uid $pod Failed $reason" >> "$KW_IN/pods-now"
done < "$KW_IN/pods-before"`;

/** A kubelet that starts always writes lines. Without them, a pod that is gone may have ended for either reason. */
function warnOfUnjudged(node: string): string {
  const warning = `${OWN_WARNING}journalctl shows no log of the kubelet of ${node}, so kubewright does not know whether it ended these pods:`;
  return `if [ -z "$has_log" ]; then
  gone=$(awk -v allowed="$ALLOWED" 'FILENAME == ARGV[1] { now[$1]; next } !($1 in now) \
&& !index(allowed, " " $2 " ") && ++n <= ${SHOWN} { printf " %s", $2 }' "$KW_IN/pods-now" "$KW_IN/pods-before")
  [ -z "$gone" ] || printf '%s%s\\n' ${quote(warning)} "$gone"
fi`;
}

function keptShell({ node, expected = [] }: PodsKeptAction): string {
  const allowed = ` ${expected.join(' ')} `;
  const complaint = `the kubelet of ${node} ended these pods when it restarted. The change stays on this node, and no further node follows:`;
  const unfinished = `${OWN_WARNING}kubewright did not see the kubelet of ${node} admit all its pods again in time, so it may have ended some. Check with kubectl get pods -A --field-selector spec.nodeName=${node}`;
  return shellFile('actions/kinds/pods-kept.sh', {
    values: { ALLOWED: allowed, COMPLAINT: complaint, UNFINISHED: unfinished, SHOWN },
    shell: { KUBELET_DATA_SHELL, LIST_PODS: list(node), ADD_DELETED, WARN_OF_UNJUDGED: warnOfUnjudged(node) },
  });
}

export const podsKeptKind: MeansKind<PodsKeptAction> = {
  words: ({ node }) => `check that the kubelet of ${node} has kept its pods`,
  effects: 'none',
  details: () => ({}),
  script: (action) => ({ shell: keptShell(action) }),
};
