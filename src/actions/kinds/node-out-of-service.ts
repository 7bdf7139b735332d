import { OUT_OF_SERVICE, isReleased } from '../../facts/cluster-facts.ts';
import { clusterKey } from '../../facts/keys.ts';
import { kubectl } from '../../shell/kubectl.ts';
import { quote } from '../../shell/quote.ts';
import { limit } from '../../shell/time-limit.ts';
import type { Kind } from '../kind.ts';
import { markShell, withDrained } from './node-drained.ts';

/**
 * Lets the pods and volumes of a dead node start elsewhere. Kubernetes would wait forever for its kubelet, unless the node has the taint out-of-service. With
 * the taint, it deletes the pods by force and detaches their volumes (Kubernetes documentation, non-graceful node shutdown). On a node that still runs, the
 * taint causes data loss.
 */
export interface NodeOutOfServiceAction {
  readonly kind: 'node-out-of-service';
  readonly node: string;
}

const TAINT = { key: OUT_OF_SERVICE, value: 'nodeshutdown', effect: 'NoExecute' } as const;

/** The controller that deletes these pods runs every 20 s. Storage drivers may need longer. */
const FREE_WITHIN_SECONDS = 300;

const taint = (node: string): string => kubectl('taint', 'node', node, '--overwrite', `${TAINT.key}=${TAINT.value}:${TAINT.effect}`);

/** A toleration without a key tolerates every taint. Such pods stay until the Node object is deleted. */
const PODS =
  'go-template={{range .items}}{{$stays := false}}{{range .spec.tolerations}}{{if not .key}}{{$stays = true}}{{end}}{{end}}{{if not $stays}}pod {{.metadata.namespace}}/{{.metadata.name}} {{end}}{{end}}';
const volumesOn = (node: string): string => `go-template={{range .items}}{{if eq .spec.nodeName ${JSON.stringify(node)}}}volume {{.metadata.name}} {{end}}{{end}}`;

export const nodeOutOfServiceKind: Kind<NodeOutOfServiceAction> = {
  words: ({ node }) => `let the pods and volumes of ${node}, which is down, start elsewhere`,
  details: ({ node }) => ({ command: taint(node) }),
  probes: () => [],
  progress: ({ node }, reading) => {
    const fact = reading.read(clusterKey(`${node} has pods to release`, ({ nodes }) => nodes[node] !== undefined && !isReleased(nodes[node]), String));
    if (fact.state !== 'known') return 'unknown';
    return fact.value ? 'absent' : 'done';
  },
  script: ({ node }) => ({
    // An earlier run may have deleted the node without knowing its end.
    shell: `[ -n "$(${kubectl('get', 'node', node, '--ignore-not-found', '-o', 'name')})" ] || exit 0
${taint(node)}
held() { ${kubectl('get', 'pods', '-A', '--field-selector', `spec.nodeName=${node}`, '-o', PODS)} && ${kubectl('get', 'volumeattachments', '-o', volumesOn(node))}; }
left=${limit(FREE_WITHIN_SECONDS)}
while held=$(held) || held='pods or volumes that the API server did not list'; [ -n "$held" ]; do
  [ "$left" -gt 0 ] || { printf '%s still holds %s\n' ${quote(node)} "$held"; exit 1; }
  left=$((left - 2)); sleep 2
done
${markShell(node, 'true')}`,
    inputs: [],
  }),
  predict: ({ node }, view) => withDrained(view, node, ({ taints }) => ({ taints: [...taints.filter(({ key }) => key !== OUT_OF_SERVICE), TAINT] })),
};
